package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the metrics of the kubelet and the service proxy, on a server and on an agent that runs a pod of a Service. */
@Tag("ha")
@Timeout(600)
class NodeMetricsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    /** A positive sample value. */
    private static final String SOME = " [1-9]\\d*";

    @RegisterExtension
    private static final Lab lab = new Lab("nodem", "10.161.0", 3);

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        server = OneServer.start(lab);
        lab.spawn("h2", "kvorum", server.agentCommand("--kube-proxy-arg=metrics-bind-address=" + lab.address("h2")));
        server.apply("""
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: default, labels: {app: web}}
        spec:
          nodeSelector: {kubernetes.io/hostname: h2}
          containers: [{name: web, image: nginx, imagePullPolicy: IfNotPresent}]
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web, namespace: default}
        spec: {selector: {app: web}, ports: [{port: 80}]}
        """);
    }

    @Test
    void theKubeletReportsThePodsStart() {
        awaitSamples(
                () -> kubelet("h2", "metrics"),
                "kubelet_pod_start_duration_seconds_count" + SOME,
                "kubelet_pod_worker_duration_seconds_count\\{operation_type=\"create\"}" + SOME,
                "kubelet_cgroup_manager_duration_seconds_count\\{operation_type=\"create\"}" + SOME,
                "kubelet_runtime_operations_duration_seconds_count\\{operation_type=\"run_podsandbox\"}" + SOME,
                "storage_operation_duration_seconds_count\\{.*\"volume_mount\",status=\"success\".*/projected\"}"
                        + SOME,
                "volume_manager_total_volumes\\{plugin_name=\"kubernetes.io/projected\",state=\"actual_state_of_world\"}"
                        + SOME);
        assertThat(kubelet("h2", "metrics/cadvisor") + kubelet("h2", "metrics/resource") + kubelet("h2", "metrics"))
                .as("every metric is in the catalog")
                .contains("container=\"web\"")
                .doesNotContain(" untyped");
    }

    @Test
    void everyKubeletReportsItsRelistsCertificatesAndRequests() {
        for (String node : new String[] {"h1", "h2"}) {
            awaitSamples(
                    () -> kubelet(node, "metrics"),
                    "kubelet_pleg_relist_duration_seconds_count" + SOME,
                    "kubelet_pleg_relist_interval_seconds_count" + SOME,
                    "kubelet_certificate_manager_client_ttl_seconds" + SOME,
                    "kubelet_certificate_manager_server_ttl_seconds" + SOME,
                    "kubelet_evictions\\{eviction_signal=\"memory.available\"} 0",
                    "rest_client_requests_total\\{code=\"200\",.*}" + SOME,
                    "rest_client_request_duration_seconds_bucket\\{.*verb=\"GET\",le=\"\\+Inf\"}" + SOME);
        }
    }

    @Test
    void everyProxyReportsItsSyncs() {
        String[] samples = {
            "kubeproxy_sync_proxy_rules_duration_seconds_count\\{ip_family=\"IPv4\"}" + SOME,
            "kubeproxy_network_programming_duration_seconds_count\\{ip_family=\"IPv4\"}" + SOME,
            "rest_client_requests_total\\{code=\"200\",.*}" + SOME,
            "process_resident_memory_bytes" + SOME
        };
        awaitSamples(() -> get("h1", "127.0.0.1:10249/metrics"), samples);
        awaitSamples(() -> get("h1", lab.address("h2") + ":10249/metrics"), samples);
    }

    @Test
    void theProxyListensOnlyOnLoopbackByDefault() {
        awaitSamples(() -> get("h1", "127.0.0.1:10249/healthz"), "ok");
        assertThat(get("h2", lab.address("h1") + ":10249/healthz")).isEmpty();
    }

    @Test
    void aNodeStartsAlthoughTheProxysPortIsInUse() throws IOException {
        // The kubelet's health listener already has this address.
        lab.spawn("h3", "kvorum", server.agentCommand("--kube-proxy-arg=metrics-bind-address=127.0.0.1:10248"));

        awaitSamples(
                () -> lab.log("h3", "kvorum"),
                ".*failed to serve the service proxy's metrics.*port 10248 is in use.*",
                ".*the node is ready.*");
        assertThat(lab.isRunning("h3", "kvorum")).isTrue();
    }

    private static void awaitSamples(Supplier<String> page, String... patterns) {
        for (String pattern : patterns) {
            Pattern line = Pattern.compile("(?m)^" + pattern + "$");
            Await.until(
                    pattern, LIMIT, () -> line.matcher(page.get()).find(), () -> page.get() + lab.log("h2", "kvorum"));
        }
    }

    private static String kubelet(String node, String path) {
        return server.tryKubectl("get", "--raw", "/api/v1/nodes/" + node + "/proxy/" + path)
                .out();
    }

    private static String get(String from, String url) {
        return lab.exec(from, LIMIT, "curl", "-sf", "--max-time", "10", "http://" + url)
                .out();
    }
}
