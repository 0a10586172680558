package io.kvorum.kubelet.server.metrics;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.model.task.TaskUsage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The kubelet's own metrics, with upstream's names. Thread-safe. */
public final class KubeletMetrics {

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
    public String text(OperationMetrics operations, ComponentMetrics component, TaskRegistry tasks) {
        MetricsText text = new MetricsText().add("kubelet_node_name", labels("node", node.name()), 1);
        containers(text);
        volumes.addTo(text);
        otherNodes(text);
        backgroundTasks(text, tasks.all());
        taskUsage(text, tasks);
        operations.addTo(text);
        component.addTo(text);
        return text.toString();
    }

    /** Adds the metric for the reachability of other nodes. Upstream has no equivalent metric. */
    void otherNodes(MetricsText text) {
        answeringNodes
                .get()
                .forEach((name, answers) -> text.add("kvorum_node_answers", labels("node", name), answers ? 1 : 0));
    }

    /** A task's subject is not a label, because subjects are unbounded. */
    static void backgroundTasks(MetricsText text, List<TaskHealth> tasks) {
        Map<SortedMap<String, String>, Integer> counts = new LinkedHashMap<>();
        for (TaskHealth task : tasks) {
            SortedMap<String, String> labels = labels("task", task.name());
            labels.put("state", task.state().name().toLowerCase(Locale.ROOT));
            counts.merge(labels, 1, Integer::sum);
        }
        counts.forEach((labels, count) -> text.add("kvorum_background_tasks", labels, count));
    }

    private static void taskUsage(MetricsText text, TaskRegistry tasks) {
        SortedMap<String, TaskUsage> all = tasks.usage();
        all.forEach((name, usage) ->
                text.add("kvorum_background_task_wakeups_total", labels("task", name), usage.wakeUps()));
        all.forEach((name, usage) -> text.add(
                "kvorum_background_task_busy_seconds_total",
                labels("task", name),
                usage.busyTime().toNanos() / 1e9));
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
