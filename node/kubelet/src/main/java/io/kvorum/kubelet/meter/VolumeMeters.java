package io.kvorum.kubelet.meter;

import io.kvorum.model.metrics.Buckets;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Counts the volumes of this node's pods by plugin, and times their mounts and unmounts. Thread-safe, with one thread per pod. */
public final class VolumeMeters {
    private static final Buckets BOUNDS =
            Buckets.of(0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 15.0, 25.0, 50.0, 120.0, 300.0, 600.0);

    private final Histograms operations =
            new Histograms(BOUNDS, "migrated", "operation_name", "status", "volume_plugin");
    /** An entry is removed when its volume is unmounted, at the latest with its pod. */
    private final Map<String, Map<String, State>> byPod = new HashMap<>();

    /** The number of volumes that pods need, and how many of them are mounted. */
    public record Totals(long desired, long mounted) {}

    /** Unmounts some volumes of a pod. */
    @FunctionalInterface
    public interface Unmount {
        void run() throws IOException;
    }

    private record State(String plugin, boolean isMounted) {}

    /** Records that a pod needs a volume. Repeated calls have no effect. */
    public synchronized void desire(String podUid, String volume, String plugin) {
        byPod.computeIfAbsent(podUid, _ -> new HashMap<>()).putIfAbsent(volume, new State(plugin, false));
    }

    public synchronized boolean isMounted(String podUid, String volume) {
        State state = byPod.getOrDefault(podUid, Map.of()).get(volume);
        return state != null && state.isMounted();
    }

    /** Records an attempt to mount or update a volume. Ignores a volume whose plugin is unknown, such as that of an unbound claim. */
    public synchronized void mountEnded(String podUid, String volume, long startNanos, boolean isSuccess) {
        Map<String, State> volumes = byPod.getOrDefault(podUid, Map.of());
        State state = volumes.get(volume);
        if (state != null) {
            volumes.put(volume, new State(state.plugin(), state.isMounted() || isSuccess));
            observe("volume_mount", state.plugin(), startNanos, isSuccess);
        }
    }

    /** Runs an action that unmounts the pod's volumes of the given plugins together. Each of them gets the duration of the action. */
    public void unmount(String podUid, Predicate<String> plugins, Unmount action) throws IOException {
        long startNanos = System.nanoTime();
        boolean isSuccess = false;
        try {
            action.run();
            isSuccess = true;
        } finally {
            unmountEnded(podUid, plugins, startNanos, isSuccess);
        }
    }

    private synchronized void unmountEnded(
            String podUid, Predicate<String> plugins, long startNanos, boolean isSuccess) {
        Map<String, State> volumes = byPod.get(podUid);
        if (volumes == null) {
            return;
        }
        volumes.values().stream()
                .filter(state -> state.isMounted() && plugins.test(state.plugin()))
                .forEach(state -> observe("volume_unmount", state.plugin(), startNanos, isSuccess));
        if (isSuccess) {
            volumes.values().removeIf(state -> plugins.test(state.plugin()));
        }
        if (volumes.isEmpty()) {
            byPod.remove(podUid);
        }
    }

    private void observe(String operation, String plugin, long startNanos, boolean isSuccess) {
        Duration duration = Duration.ofNanos(System.nanoTime() - startNanos);
        operations.observe(duration, "false", operation, isSuccess ? "success" : "fail-unknown", plugin);
    }

    public Histograms operations() {
        return operations;
    }

    /** Returns the totals by plugin. */
    public synchronized SortedMap<String, Totals> totals() {
        SortedMap<String, Totals> totals = new TreeMap<>();
        byPod.values().stream()
                .flatMap(volumes -> volumes.values().stream())
                .forEach(state -> totals.merge(
                        state.plugin(),
                        new Totals(1, state.isMounted() ? 1 : 0),
                        (one, other) -> new Totals(one.desired() + other.desired(), one.mounted() + other.mounted())));
        return totals;
    }
}
