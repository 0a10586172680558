package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class LocalControlPlaneTest {
    @TempDir
    private Path directory;

    @Test
    void deploymentGetsItsPodsAndAllObjectsSurviveARestart() throws Exception {
        try (LocalControlPlane plane = LocalControlPlane.start(directory);
                KubernetesClient client = plane.client()) {
            client.resource(new ConfigMapBuilder()
                            .withNewMetadata()
                            .withName("kept")
                            .withNamespace("default")
                            .endMetadata()
                            .addToData("a", "1")
                            .build())
                    .create();
            client.resource(deployment()).create();

            client.pods()
                    .inNamespace("default")
                    .withLabel("app", "web")
                    .waitUntilCondition(Objects::nonNull, 60, TimeUnit.SECONDS);
            assertThat(ready(plane)).isEqualTo("ok");
        }

        try (LocalControlPlane plane = LocalControlPlane.start(directory);
                KubernetesClient client = plane.client()) {
            assertThat(client.configMaps()
                            .inNamespace("default")
                            .withName("kept")
                            .get()
                            .getData())
                    .isEqualTo(Map.of("a", "1"));
            assertThat(client.pods().inNamespace("default").list().getItems())
                    .extracting(Pod::getMetadata)
                    .isNotEmpty();
        }
    }

    private static String ready(LocalControlPlane plane) throws Exception {
        var context = Trust.clientContext(
                new ClusterCaTrustManager(plane.authorities()), new ReloadableKeyManager(plane.administrator()));
        try (HttpClient http = HttpClient.newBuilder().sslContext(context).build()) {
            return http.send(
                            HttpRequest.newBuilder(plane.address().resolve("/readyz"))
                                    .build(),
                            BodyHandlers.ofString())
                    .body();
        }
    }

    private static Deployment deployment() {
        return new DeploymentBuilder()
                .withNewMetadata()
                .withName("web")
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withReplicas(1)
                .withNewSelector()
                .addToMatchLabels("app", "web")
                .endSelector()
                .withNewTemplate()
                .withNewMetadata()
                .addToLabels("app", "web")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("web")
                .withImage("nginx")
                .endContainer()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }
}
