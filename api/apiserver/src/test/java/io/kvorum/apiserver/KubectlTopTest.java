package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kubectl top} against an aggregated metrics API. */
@Timeout(120)
class KubectlTopTest {
    @TempDir
    static Path directory;

    private static RunningServer server;
    private static FakeExtensionServer metrics;
    private static Kubectl kubectl;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        server.makeWeb();
        metrics = new FakeExtensionServer(server, directory, "metrics-server", new MetricsApi());
        metrics.register("metrics.k8s.io", "v1beta1");
        kubectl = new Kubectl(directory, server.kubeconfig(directory));
        server.admin().post("/api/v1/nodes", "{'apiVersion':'v1','kind':'Node','metadata':{'name':'box'}}");
        server.admin()
                .put(
                        "/api/v1/nodes/box/status",
                        "{'apiVersion':'v1','kind':'Node','metadata':{'name':'box'},'status':{"
                                + "'capacity':{'cpu':'1','memory':'1Gi'},'allocatable':{'cpu':'1','memory':'1Gi'}}}");
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!server.admin().get("/openapi/v2").text().contains("io.k8s.metrics.NodeMetrics")) {
            assertThat(System.nanoTime())
                    .as("no documents of the other server in time")
                    .isLessThan(deadline);
        }
    }

    @AfterAll
    static void stop() {
        metrics.close();
        server.close();
    }

    private static String kubectl(String... arguments) throws Exception {
        return kubectl.run(arguments);
    }

    @Test
    void kubectlTopShowsNodeAndPodUsage() throws Exception {
        assertThat(kubectl("top", "nodes").lines().skip(1).map(line -> line.split("\\s+")))
                .containsExactly(new String[] {"box", "250m", "25%", "512Mi", "50%"});
        assertThat(kubectl("top", "pods", "-n", "web").lines().skip(1).map(line -> line.split("\\s+")))
                .containsExactly(new String[] {"busy", "7m", "20Mi"});
    }

    @Test
    void kubectlDiscoversAndExplainsAggregatedKinds() throws Exception {
        assertThat(kubectl("api-resources", "--api-group=metrics.k8s.io", "-o", "name"))
                .isEqualTo("nodes.metrics.k8s.io\npods.metrics.k8s.io\n");
        assertThat(kubectl("explain", "nodemetrics.usage")).contains("Its processors and memory.");
        assertThat(kubectl("get", "nodes", "-o", "name")).isEqualTo("node/box\n");
        assertThat(kubectl("explain", "nodemetrics", "--output=plaintext-openapiv2"))
                .contains("What a node uses.");
    }

    @Test
    void kubectlDoesNotWaitForAnUnavailableServer() throws Exception {
        FakeExtensionServer.register(server, "nobody", "gone.test", "v1", "'insecureSkipTLSVerify':true");
        long start = System.nanoTime();
        assertThat(kubectl("get", "nodes", "-o", "name")).endsWith("node/box\n");
        assertThat(kubectl("get", "--raw", "/apis/gone.test/v1/things"))
                .contains("APIService v1.gone.test is not available: services \"nobody\" not found");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
    }
}
