package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes a condition, a label, a finalizer and an owner to objects while the controllers and the kubelet write to them. Single use. */
final class ForeignWriter {
    private static final int COPIES = 4;
    private static final String KEY = "example.com/checked";
    private static final String POD =
            "{terminationGracePeriodSeconds: 0, restartPolicy: POLICY, containers: [{name: c, image: 'busybox:1', command: [sleep, SECONDS]}]}";
    private static final String TEMPLATE = "template: {metadata: {labels: {app: NAME}}, spec: " + POD + "}";
    private static final String WORKLOAD = "{selector: {matchLabels: {app: NAME}}, " + TEMPLATE + "}";

    /** A kind, its spec, and the JSON pointer of a field that shows that its writer has finished. */
    private record Kind(String version, String name, String spec, String settled) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("apps/v1", "Deployment", WORKLOAD, "/status/availableReplicas"),
            new Kind("apps/v1", "ReplicaSet", WORKLOAD, "/status/availableReplicas"),
            new Kind("apps/v1", "StatefulSet", WORKLOAD, "/status/readyReplicas"),
            new Kind("apps/v1", "DaemonSet", WORKLOAD, "/status/numberAvailable"),
            new Kind(
                    "batch/v1",
                    "Job",
                    "{" + TEMPLATE.replace("POLICY", "Never").replace("SECONDS", "'0'") + "}",
                    "/status/succeeded"),
            new Kind("v1", "Pod", POD, "/status/podIP"),
            new Kind("v1", "Service", "{type: LoadBalancer, ports: [{port: PORT}]}", "/status/loadBalancer/ingress"),
            new Kind(
                    "policy/v1",
                    "PodDisruptionBudget",
                    "{minAvailable: 1, selector: {matchLabels: {app: NAME}}}",
                    "/status/observedGeneration"),
            new Kind(
                    "autoscaling/v2",
                    "HorizontalPodAutoscaler",
                    "{maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: missing}}",
                    "/status/conditions/1"));

    private final OneServer server;

    ForeignWriter(OneServer server) {
        this.server = server;
    }

    void raceAndCheck() throws IOException, InterruptedException, ExecutionException {
        try (KubernetesClient client = new KubernetesClientBuilder()
                        .withConfig(Config.fromKubeconfig(Files.readString(server.kubeconfig())))
                        .build();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Node node = client.nodes().list().getItems().getFirst();
            String name = node.getMetadata().getName();
            String owner = "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"name\": \"default\", \"uid\": \"%s\"}"
                    .formatted(client.namespaces()
                            .withName("default")
                            .get()
                            .getMetadata()
                            .getUid());
            List<Callable<Void>> races = new ArrayList<>();
            for (Kind kind : KINDS) {
                IntStream.range(0, COPIES).forEach(copy -> races.add(() -> race(client, kind, copy, owner)));
            }
            // A changed capacity makes the kubelet write the Node's status.
            write(client.resource(node), owner, ", \"capacity\": {\"example.com/scales\": \"1\"}");
            for (Future<Void> race : threads.invokeAll(races)) {
                race.get();
            }
            check(client.nodes().withName(name), "/status/allocatable/example.com~1scales");
        }
    }

    private static Void race(KubernetesClient client, Kind kind, int copy, String owner) {
        String name = "race-" + kind.name().toLowerCase(Locale.ROOT) + copy;
        String yaml = "{apiVersion: %s, kind: %s, metadata: {name: NAME, namespace: default}, spec: %s}"
                .formatted(kind.version(), kind.name(), kind.spec());
        Resource<HasMetadata> object = client.resource("---\n"
                + yaml.replace("NAME", name)
                        .replace("POLICY", "Always")
                        .replace("SECONDS", "'600'")
                        .replace("PORT", "810" + copy));
        object.create();
        write(object, owner, "");
        check(object, kind.settled());
        return null;
    }

    private static void write(Resource<? extends HasMetadata> object, String owner, String moreStatus) {
        PatchContext strategic = PatchContext.of(PatchType.STRATEGIC_MERGE);
        object.subresource("status").patch(strategic, """
                {"status": {"conditions": [{"type": "%s", "status": "True", "reason": "Checked", "lastTransitionTime": "2026-01-01T00:00:00Z"}]%s}}
                """.formatted(KEY, moreStatus));
        object.patch(strategic, """
                {"metadata": {"labels": {"%1$s": "true"}, "finalizers": ["%1$s"], "ownerReferences": [%2$s]}}
                """.formatted(KEY, owner));
    }

    private static void check(Resource<? extends HasMetadata> object, String settled) {
        Supplier<JsonNode> stored =
                () -> JsonMapper.shared().readTree(new KubernetesSerialization().asJson(object.get()));
        Await.until(
                settled,
                Duration.ofMinutes(3),
                () -> !stored.get().at(settled).isMissingNode(),
                () -> stored.get().toString());
        JsonNode found = stored.get();
        assertThat(Stream.of("/status/conditions", "/metadata/labels", "/metadata/finalizers"))
                .as("%s", found)
                .allMatch(field -> found.at(field).toString().contains(KEY));
        assertThat(found.at("/metadata/ownerReferences").toString()).contains("Namespace");
    }
}
