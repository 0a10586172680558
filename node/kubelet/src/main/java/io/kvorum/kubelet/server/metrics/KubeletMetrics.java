package io.kvorum.kubelet.server.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.kvorum.cri.CallCounts;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.probe.ProbeResults;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The kubelet's own metrics, with upstream's names. Thread-safe. */
public final class KubeletMetrics {
    private static final int PAGE_BYTES = 4096;

    private final CriClient cri;
    private final KubeletConfig.Identity node;
    private final ProbeResults probes;
    private final VolumeMetrics volumes;
    private final Supplier<SortedMap<String, Boolean>> answeringNodes;

    /** @param answeringNodes the reachability of other nodes, by name */
    public KubeletMetrics(
            CriClient cri,
            KubeletConfig.Identity node,
            ProbeResults probes,
            VolumeMetrics volumes,
            Supplier<SortedMap<String, Boolean>> answeringNodes) {
        this.cri = cri;
        this.node = node;
        this.probes = probes;
        this.volumes = volumes;
        this.answeringNodes = answeringNodes;
    }

    /** Returns {@code /metrics} in the Prometheus text format. */
    public String text() {
        MetricsText text = new MetricsText()
                .add("kubelet_node_name", labels("node", node.name()), 1)
                .add("kubernetes_build_info", labels("git_version", node.productVersion()), 1);
        containers(text);
        for (CallCounts.Count count : cri.calls().all()) {
            SortedMap<String, String> operation = labels("operation_type", count.operation());
            text.add("kubelet_runtime_operations_total", operation, count.calls());
            if (count.failures() > 0) {
                text.add("kubelet_runtime_operations_errors_total", operation, count.failures());
            }
        }
        volumes.addTo(text);
        otherNodes(text);
        process(text);
        return text.toString();
    }

    /** Upstream has no equivalent metric. */
    void otherNodes(MetricsText text) {
        answeringNodes
                .get()
                .forEach((name, answers) -> text.add("kvorum_node_answers", labels("node", name), answers ? 1 : 0));
    }

    private void containers(MetricsText text) {
        SortedMap<String, Integer> containers = new TreeMap<>(Map.of("running", 0));
        Set<String> running = new HashSet<>();
        for (Container container : cri.listContainers(Map.of())) {
            String state = container.getState().name().replace("CONTAINER_", "").toLowerCase(Locale.ROOT);
            containers.merge(state, 1, Integer::sum);
            if (container.getState() == ContainerState.CONTAINER_RUNNING) {
                running.add(container.getPodSandboxId());
            }
        }
        containers.forEach(
                (state, count) -> text.add("kubelet_running_containers", labels("container_state", state), count));
        text.add("kubelet_running_pods", new TreeMap<>(), running.size());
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

    /** Returns {@code /metrics/probes} in the Prometheus text format. */
    public String probes() {
        MetricsText text = new MetricsText();
        probes.counted().forEach((result, count) -> {
            String probe = result.probe();
            SortedMap<String, String> labels = new TreeMap<>(Map.of(
                    "namespace", result.pod().namespace(),
                    "pod", result.pod().name(),
                    "pod_uid", result.pod().uid(),
                    "container", result.container(),
                    "probe_type", Character.toUpperCase(probe.charAt(0)) + probe.substring(1),
                    "result", result.isHealthy() ? "successful" : "failed"));
            text.add("prober_probe_total", labels, count);
        });
        return text.toString();
    }

    private static SortedMap<String, String> labels(String name, String value) {
        return new TreeMap<>(Map.of(name, value));
    }
}
