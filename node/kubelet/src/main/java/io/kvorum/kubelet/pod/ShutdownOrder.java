package io.kvorum.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.kubelet.desired.PodSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** Decides the order in which pods stop when the host shuts down, and their resulting status. Pure. */
record ShutdownOrder(ShutdownSettings settings) {
    /** The phases that share one grace period, in order. The pods of a phase stop at the same time. */
    record Period(Duration time, List<List<Pod>> phases) {}

    /**
     * Groups the pods into shutdown periods and phases. As in upstream, each configured period has one phase. The default periods have
     * one phase for each priority.
     */
    List<Period> of(List<Pod> pods) {
        NavigableMap<Integer, Duration> times = new TreeMap<>(settings.periods());
        SortedMap<Integer, SortedMap<Integer, List<Pod>>> periods = new TreeMap<>();
        for (Pod pod : pods) {
            int priority = requireNonNullElse(pod.getSpec().getPriority(), 0);
            int period = requireNonNullElse(times.floorKey(priority), times.firstKey());
            periods.computeIfAbsent(period, _ -> new TreeMap<>())
                    .computeIfAbsent(settings.isConfigured() ? period : priority, _ -> new ArrayList<>())
                    .add(pod);
        }
        return periods.entrySet().stream()
                .map(each -> new Period(
                        times.getOrDefault(each.getKey(), Duration.ZERO),
                        List.copyOf(each.getValue().values())))
                .toList();
    }

    /**
     * Returns true if the shutdown marks the pod as Failed. Upstream marks every pod as Failed, but only where graceful shutdown is
     * configured. By default, a pod that always restarts survives a reboot, as on K3s. Other pods must fail: a container that exits with
     * 0 on SIGTERM has not completed its work.
     */
    boolean fails(Pod pod) {
        boolean isStatic = PodSource.isFile(pod);
        boolean restarts =
                requireNonNullElse(pod.getSpec().getRestartPolicy(), "Always").equals("Always");
        return !isStatic && (settings.isConfigured() || !restarts);
    }
}
