package io.kvorum.kubelet.server.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.RestClientMetrics;
import io.kvorum.kubelet.meter.Histograms;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The metrics that every Kubernetes component serves: its version, its process and its API requests. Thread-safe. */
public final class ComponentMetrics {
    private static final int PAGE_BYTES = 4096;

    private final String version;
    private final KubernetesClient client;

    /** @param client the component's API client */
    public ComponentMetrics(String version, KubernetesClient client) {
        this.version = version;
        this.client = client;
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
        List<Histograms.Bucket> buckets = new ArrayList<>();
        long count = 0;
        for (int i = 0; i < durations.counts().size(); i++) {
            count += durations.counts().get(i);
            buckets.add(new Histograms.Bucket(RestClientMetrics.BOUNDS.get(i), count));
        }
        return new Histograms.Series(
                new TreeMap<>(Map.of("host", durations.host(), "verb", durations.verb())),
                buckets,
                durations.sumSeconds());
    }

    private static void process(MetricsText text) {
        SortedMap<String, String> none = new TreeMap<>();
        text.add(
                "process_start_time_seconds",
                none,
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            text.add("process_cpu_seconds_total", none, system.getProcessCpuTime() / 1e9);
        }
        try {
            String[] pages = Files.readString(Path.of("/proc/self/statm")).split(" ");
            text.add("process_resident_memory_bytes", none, Long.parseLong(pages[1]) * PAGE_BYTES);
        } catch (IOException notThere) {
            return;
        }
    }
}
