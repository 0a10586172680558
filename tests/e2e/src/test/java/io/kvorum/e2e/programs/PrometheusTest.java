package io.kvorum.e2e.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Runs Prometheus as a pod that discovers the node, and scrapes its kubelet with a service account and a verified certificate. */
final class PrometheusTest extends ProgramFixture {
    private static final String API = "/api/v1/namespaces/default/pods/prometheus:9090/proxy/api/v1/";

    @Test
    void scrapesAllPathsOfADiscoveredKubelet() throws IOException {
        startWithImage("prometheus");
        server.apply(manifest("prometheus.yaml"));

        await(
                "four targets that are up",
                () -> server.tryKubectl("get", "--raw", API + "targets"),
                targets -> JsonMapper.shared().readTree(targets).findValuesAsString("health").stream()
                                .filter("up"::equals)
                                .count()
                        == 4);

        awaitSeries("kubelet_running_pods{job='kubelet'} > 0");
        awaitSeries("container_memory_working_set_bytes{job='cadvisor',pod='prometheus',container='prometheus'} > 0");
        awaitSeries("prober_probe_total{job='probes',pod='prometheus',result='successful'} > 0");
        awaitSeries("kubernetes_healthcheck{job='slis'} == 1");
    }

    private void awaitSeries(String query) {
        await(
                "a result of " + query,
                () -> server.tryKubectl("get", "--raw", API + "query?query=" + URLEncoder.encode(query, UTF_8)),
                response -> !JsonMapper.shared()
                        .readTree(response)
                        .at("/data/result")
                        .isEmpty());
    }
}
