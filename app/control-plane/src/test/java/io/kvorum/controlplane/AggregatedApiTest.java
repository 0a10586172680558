package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.APIService;
import io.fabric8.kubernetes.api.model.APIServiceCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.http.HttpsServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests API aggregation with an extension API server and a complete control plane. */
@Timeout(180)
@Tag("slow")
class AggregatedApiTest {
    @TempDir
    private Path directory;

    private final AtomicBoolean isReady = new AtomicBoolean();

    @Test
    void apiServiceIsAvailableOnceItsServerResponds() throws Exception {
        try (LocalControlPlane plane = LocalControlPlane.start(directory.resolve("plane"));
                KubernetesClient client = plane.client()) {
            HttpsServer server = ExtensionApiServer.start(
                    directory,
                    client,
                    exchange -> exchange.respond(
                            isReady.get() ? 200 : 500,
                            "application/json",
                            "{\"kind\":\"APIResourceList\",\"resources\":[]}".getBytes(StandardCharsets.UTF_8)));
            ExtensionApiServer.register(client, server.addresses().getFirst().getPort(), "example.test", "v1");

            awaitCondition(client, "False", "FailedDiscoveryCheck");
            isReady.set(true);
            awaitCondition(client, "True", "Passed");
            assertThat(client.raw("/apis/example.test/v1")).contains("APIResourceList");
            server.stop(Duration.ZERO);
        }
    }

    private static void awaitCondition(KubernetesClient client, String status, String reason) {
        client.resources(APIService.class)
                .withName("v1.example.test")
                .waitUntilCondition(service -> says(service, status, reason), 60, TimeUnit.SECONDS);
    }

    private static boolean says(APIService service, String status, String reason) {
        List<APIServiceCondition> conditions = service == null || service.getStatus() == null
                ? List.of()
                : service.getStatus().getConditions();
        return conditions.stream()
                .anyMatch(each ->
                        each.getStatus().equals(status) && each.getReason().equals(reason));
    }
}
