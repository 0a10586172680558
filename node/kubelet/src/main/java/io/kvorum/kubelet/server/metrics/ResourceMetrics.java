package io.kvorum.kubelet.server.metrics;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.ContainerStats;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.pod.runtime.RunningContainer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The resource usage of the node and its containers, for metrics-server. Thread-safe. */
public final class ResourceMetrics {
    private static final double NANOS = 1e9;

    private final CriClient cri;
    private final HostInfo machine;

    public ResourceMetrics(CriClient cri, HostInfo machine) {
        this.cri = cri;
        this.machine = machine;
    }

    /** Returns {@code /metrics/resource} in the Prometheus text format. */
    public String text() {
        MetricsText text = new MetricsText();
        SortedMap<String, PodSum> pods = new TreeMap<>();
        for (RunningContainer running : RunningContainer.list(cri)) {
            ContainerStats stats = running.stats();
            SortedMap<String, String> labels = labels(running.pod());
            labels.put("container", running.name());
            text.add("container_start_time_seconds", labels, running.container().getCreatedAt() / NANOS);
            // a zero for an unmeasured container would turn all its CPU time into the usage of the next interval
            if (stats.hasCpu()) {
                text.add("container_cpu_usage_seconds_total", labels, cpuNanos(stats) / NANOS);
                text.add("container_memory_working_set_bytes", labels, workingSet(stats));
                var sum = new PodSum(running.pod(), cpuNanos(stats), workingSet(stats));
                pods.merge(running.pod().namespace() + "/" + running.pod().name(), sum, PodSum::plus);
            }
        }
        pods.values().forEach(pod -> {
            text.add("pod_cpu_usage_seconds_total", labels(pod.ref()), pod.cpuNanos() / NANOS);
            text.add("pod_memory_working_set_bytes", labels(pod.ref()), pod.memoryBytes());
        });
        return text.add("node_cpu_usage_seconds_total", new TreeMap<>(), machine.busyNanos() / NANOS)
                .add(
                        "node_memory_working_set_bytes",
                        new TreeMap<>(),
                        machine.memoryBytes() - machine.memoryAvailableBytes())
                .add("resource_scrape_error", new TreeMap<>(), 0)
                .toString();
    }

    private record PodSum(PodRef ref, long cpuNanos, long memoryBytes) {
        PodSum plus(PodSum other) {
            return new PodSum(ref, cpuNanos + other.cpuNanos, memoryBytes + other.memoryBytes);
        }
    }

    private static SortedMap<String, String> labels(PodRef pod) {
        return new TreeMap<>(Map.of("namespace", pod.namespace(), "pod", pod.name()));
    }

    private static long cpuNanos(ContainerStats stats) {
        return stats.getCpu().getUsageCoreNanoSeconds().getValue();
    }

    private static long workingSet(ContainerStats stats) {
        return stats.getMemory().getWorkingSetBytes().getValue();
    }
}
