package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.http.HttpsServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a HorizontalPodAutoscaler with a complete control plane and a fake metrics server. */
@Timeout(180)
@Tag("slow")
class AutoscalingTest {
    private static final Map<String, String> LABELS = Map.of("app", "web");

    @TempDir
    private Path directory;

    private final AtomicReference<String> metrics = new AtomicReference<>("{\"items\":[]}");

    @Test
    void deploymentScalesWithPodUsage() throws Exception {
        var arguments = new ControlPlaneSettings.Arguments(
                Map.of(),
                Map.of(),
                Map.of(
                        "controllers",
                        "*,-root-ca-cert-publisher",
                        "horizontal-pod-autoscaler-sync-period",
                        "1s",
                        "horizontal-pod-autoscaler-downscale-stabilization",
                        "0s"));
        try (LocalControlPlane plane = LocalControlPlane.start(directory.resolve("plane"), arguments);
                KubernetesClient client = plane.client()) {
            HttpsServer server = ExtensionApiServer.start(
                    directory,
                    client,
                    exchange -> exchange.respond(
                            200, "application/json", metrics.get().getBytes(StandardCharsets.UTF_8)));
            ExtensionApiServer.register(client, server.addresses().getFirst().getPort(), "metrics.k8s.io", "v1beta1");
            deploy(client);
            String pod = runPod(client);
            metrics.set("""
                    {"items":[{"metadata":{"name":"%s"},"timestamp":"%s","window":"10s",
                     "containers":[{"name":"main","usage":{"cpu":"300m"}}]}]}\
                    """.formatted(pod, now()));
            autoscale(client);

            client.apps()
                    .deployments()
                    .inNamespace("default")
                    .withName("web")
                    .waitUntilCondition(web -> web != null && web.getSpec().getReplicas() == 4, 90, TimeUnit.SECONDS);
            assertThat(client.configMaps().inNamespace("default").list().getItems())
                    .as("the ConfigMaps of the disabled controller")
                    .isEmpty();

            // With the default stabilization window, this would take five minutes.
            metrics.updateAndGet(usage -> usage.replace("300m", "10m"));
            client.apps()
                    .deployments()
                    .inNamespace("default")
                    .withName("web")
                    .waitUntilCondition(web -> web != null && web.getSpec().getReplicas() < 4, 60, TimeUnit.SECONDS);
            server.stop(Duration.ZERO);
        }
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static void deploy(KubernetesClient client) {
        client.resource(new DeploymentBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("web")
                        .endMetadata()
                        .withNewSpec()
                        .withNewSelector()
                        .withMatchLabels(LABELS)
                        .endSelector()
                        .withNewTemplate()
                        .withNewMetadata()
                        .withLabels(LABELS)
                        .endMetadata()
                        .withNewSpec()
                        .addNewContainer()
                        .withName("main")
                        .withImage("web:1")
                        .withNewResources()
                        .withRequests(Map.of("cpu", new Quantity("100m")))
                        .endResources()
                        .endContainer()
                        .endSpec()
                        .endTemplate()
                        .endSpec()
                        .build())
                .create();
    }

    /** There is no node, so the test sets a status in which the pod has been ready for a long time. */
    private static String runPod(KubernetesClient client) {
        Pod pod = client.pods()
                .inNamespace("default")
                .withLabels(LABELS)
                .waitUntilCondition(found -> found != null, 60, TimeUnit.SECONDS);
        String longAgo = Instant.now()
                .minus(Duration.ofHours(1))
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
        new ObjectApi(client)
                .changeStatus(
                        Pod.class,
                        ObjectKey.of(pod),
                        live -> new PodBuilder(live)
                                .editOrNewStatus()
                                .withPhase("Running")
                                .withStartTime(longAgo)
                                .addNewCondition()
                                .withType("Ready")
                                .withStatus("True")
                                .withLastTransitionTime(longAgo)
                                .endCondition()
                                .endStatus()
                                .build());
        return pod.getMetadata().getName();
    }

    private static void autoscale(KubernetesClient client) {
        client.resource(new HorizontalPodAutoscalerBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("web")
                        .endMetadata()
                        .withNewSpec()
                        .withNewScaleTargetRef("apps/v1", "Deployment", "web")
                        .withMaxReplicas(4)
                        .endSpec()
                        .build())
                .create();
    }
}
