package io.kvorum.kubelet.server.metrics;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.RestClientMetrics;
import io.kvorum.kubelet.meter.Histograms;
import io.kvorum.model.linux.ProcessUsage;
import io.kvorum.model.metrics.Histogram;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The metrics that every Kubernetes component serves: its version, its process and its API requests. Thread-safe. */
public final class ComponentMetrics {
    private final String version;
    private final KubernetesClient client;

    /** @param client the component's API client */
    public ComponentMetrics(String version, KubernetesClient client) {
        this.version = version;
        this.client = client;
    }

    /** Returns the body of {@code /metrics/slis}. */
    public static String indicators(boolean isHealthy) {
        return new MetricsText()
                .add(
                        "kubernetes_healthcheck",
                        new TreeMap<>(Map.of("name", "syncloop", "type", "healthz")),
                        isHealthy ? 1 : 0)
                .toString();
    }

    void addTo(MetricsText text) {
        text.add("kubernetes_build_info", new TreeMap<>(Map.of("git_version", version)), 1);
        RestClientMetrics.of(client).ifPresent(metrics -> requests(text, metrics));
        process(text);
    }

    private static void requests(MetricsText text, RestClientMetrics metrics) {
        for (RestClientMetrics.Requests each : metrics.requests()) {
            Map<String, String> labels = Map.of("code", each.code(), "host", each.host(), "method", each.method());
            text.add("rest_client_requests_total", new TreeMap<>(labels), each.count());
        }
        metrics.durations().forEach(each -> text.add("rest_client_request_duration_seconds", series(each)));
    }

    private static Histograms.Series series(RestClientMetrics.Durations durations) {
        return new Histograms.Series(
                new TreeMap<>(Map.of("host", durations.host(), "verb", durations.verb())),
                new Histogram.Snapshot(RestClientMetrics.BOUNDS, durations.counts(), durations.sumSeconds()));
    }

    private static void process(MetricsText text) {
        SortedMap<String, String> none = new TreeMap<>();
        ProcessUsage.startTimeSeconds().ifPresent(value -> text.add("process_start_time_seconds", none, value));
        ProcessUsage.cpuSeconds().ifPresent(value -> text.add("process_cpu_seconds_total", none, value));
        ProcessUsage.residentBytes().ifPresent(value -> text.add("process_resident_memory_bytes", none, value));
    }
}
