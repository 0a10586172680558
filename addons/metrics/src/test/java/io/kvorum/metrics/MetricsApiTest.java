package io.kvorum.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Timeout(60)
class MetricsApiTest {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    /** Advances by 10 s on each read. */
    private final AtomicLong seconds = new AtomicLong();

    private volatile String padding = "";

    private final KubernetesClient client = Clients.inProcess(this::answer, List.of());
    private final MetricsApi metrics = new MetricsApi(client, () -> BEGIN.plusSeconds(seconds.addAndGet(10)));

    /** A fake kubelet: the node constantly uses a quarter of a core, and the pod a tenth. */
    private void answer(Exchange exchange) throws IOException {
        if (exchange.path().endsWith("/proxy/metrics/resource")) {
            long now = seconds.get();
            exchange.respond(200, "text/plain", """
                    # TYPE node_cpu_usage_seconds_total counter
                    node_cpu_usage_seconds_total %s
                    node_memory_working_set_bytes 1.048576E9
                    container_cpu_usage_seconds_total{container="main",namespace="shop",pod="web"} %s
                    container_memory_working_set_bytes{container="main",namespace="shop",pod="web"} 2097152
                    """.formatted(now * 0.25, now * 0.1)
                    .concat(padding)
                    .getBytes(StandardCharsets.UTF_8));
        } else {
            server.handle(exchange);
        }
    }

    @BeforeEach
    void start() {
        var api = new ObjectApi(client);
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("shop")
                .endMetadata()
                .build());
        api.create(new NodeBuilder()
                .withNewMetadata()
                .withName("till")
                .endMetadata()
                .build());
        api.create(new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("web")
                .endMetadata()
                .withNewSpec()
                .withNodeName("till")
                .addNewContainer()
                .withName("main")
                .endContainer()
                .endSpec()
                .build());
    }

    @AfterEach
    void close() {
        client.close();
        server.shutDown();
    }

    private JsonNode get(String path) throws IOException {
        try (var answer = LocalCall.to(metrics, List.of())
                .send("GET", "/apis/metrics.k8s.io/v1beta1" + path, new Headers(), InputStream.nullInputStream())) {
            return JsonMapper.shared().readTree(answer.body());
        }
    }

    @Test
    void usageIsTheDifferenceBetweenTwoSamples() throws IOException {
        JsonNode node = get("/nodes").path("items").path(0);
        assertThat(node.path("usage").toString()).isEqualTo("{\"cpu\":\"250000000n\",\"memory\":\"1024000Ki\"}");

        JsonNode pod = get("/namespaces/shop/pods/web");
        assertThat(pod.path("kind").asString("")).isEqualTo("PodMetrics");
        assertThat(pod.path("containers").toString())
                .isEqualTo("[{\"name\":\"main\",\"usage\":{\"cpu\":\"100000000n\",\"memory\":\"2048Ki\"}}]");
    }

    @Test
    void nodeWithAnOversizedPageIsOmitted() throws IOException {
        padding = "#\n".repeat(3 << 20);

        JsonNode list = get("/nodes");

        assertThat(list.path("kind").asString("")).isEqualTo("NodeMetricsList");
        assertThat(list.path("items").size()).isZero();
    }

    @Test
    void aMissingObjectIsNotFound() throws IOException {
        assertThat(get("/nodes/gone").path("message").asString(""))
                .isEqualTo("nodemetrics.metrics.k8s.io \"gone\" not found");
        assertThat(get("/namespaces/other/pods").path("items").size()).isZero();
    }
}
