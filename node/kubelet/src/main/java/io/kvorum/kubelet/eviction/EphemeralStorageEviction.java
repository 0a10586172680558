package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriException;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.meter.Counters;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Periodically evicts the pods that exceed their ephemeral storage limits. Its thread sleeps twenty times as long as a measurement took.
 */
public final class EphemeralStorageEviction implements AutoCloseable {
    private static final Duration SHORTEST_REST = Duration.ofSeconds(20);
    private static final int REST_PER_WORK = 20;
    private static final Duration LONGEST_MEASUREMENT = Duration.ofMinutes(1);
    private static final Duration AT_ONCE = Duration.ZERO;
    /** Upstream's priority of {@code system-cluster-critical}. */
    private static final int CRITICAL_PRIORITY = 2_000_000_000;

    private final EphemeralStorageLimits storage;
    private final Supplier<List<Pod>> pods;
    private final Supplier<Map<String, Map<String, Long>>> layerBytes;
    private final PodEvictor evictor;
    private final Counters evictions;
    private final BackgroundTask task;
    private Duration rest = SHORTEST_REST;

    /**
     * @param pods this node's pods
     * @param layerBytes the size of each container's writable layer, by pod UID and container name
     */
    public EphemeralStorageEviction(
            NodePaths paths,
            Supplier<List<Pod>> pods,
            Supplier<Map<String, Map<String, Long>>> layerBytes,
            PodEvictor evictor,
            Counters evictions) {
        this.storage = new EphemeralStorageLimits(paths, EphemeralStorageEviction::usedBytes);
        this.pods = pods;
        this.layerBytes = layerBytes;
        this.evictor = evictor;
        this.evictions = evictions;
        this.task = BackgroundTask.named("ephemeral-storage-eviction")
                .after(SHORTEST_REST)
                .every(() -> rest)
                .deadline(Duration.ofHours(1))
                .expecting(CriException.class, CommandFailed.class, UncheckedIOException.class)
                .backoff(SHORTEST_REST, Duration.ofMinutes(5))
                .build(this::run);
        List.of(
                        EphemeralStorageLimits.EMPTY_DIR_SIGNAL,
                        EphemeralStorageLimits.CONTAINER_SIGNAL,
                        EphemeralStorageLimits.POD_SIGNAL)
                .forEach(evictions::declare);
    }

    public void start() {
        task.start();
    }

    private void run() {
        long startNanos = System.nanoTime();
        enforceLimits();
        Duration enough = Duration.ofNanos(System.nanoTime() - startNanos).multipliedBy(REST_PER_WORK);
        rest = enough.compareTo(SHORTEST_REST) > 0 ? enough : SHORTEST_REST;
    }

    private void enforceLimits() {
        List<Pod> limited = pods.get().stream()
                .filter(pod -> pod.getStatus() != null
                        && "Running".equals(pod.getStatus().getPhase()))
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .filter(pod ->
                        pod.getSpec().getPriority() == null || pod.getSpec().getPriority() < CRITICAL_PRIORITY)
                .filter(EphemeralStorageLimits::isLimited)
                .toList();
        if (limited.isEmpty()) {
            return;
        }
        Map<String, Map<String, Long>> layers = layerBytes.get();
        RuntimeException lastFailure = null;
        for (Pod pod : limited) {
            try {
                storage.excess(pod, layers.getOrDefault(pod.getMetadata().getUid(), Map.of()))
                        .ifPresent(excess -> evict(pod, excess));
            } catch (CommandFailed | UncheckedIOException failure) { // The other pods are still measured.
                lastFailure = failure;
            }
        }
        if (lastFailure != null) {
            throw lastFailure;
        }
    }

    private void evict(Pod pod, EphemeralStorageLimits.Excess excess) {
        if (evictor.evict(pod, AT_ONCE, excess.message())) {
            evictions.increment(excess.signal());
        }
    }

    /** Uses du, which counts allocated blocks and follows no symbolic links. */
    private static long usedBytes(Path directory) {
        if (!Files.exists(directory)) {
            return 0;
        }
        Command du = Command.of(LONGEST_MEASUREMENT, "nice", "-n", "19", "du", "-skx", directory.toString());
        // A non-zero status means that files were deleted meanwhile; the total is still printed.
        String sum = du.run().output().strip().replaceFirst("(?s)\\s.*", "");
        return sum.isEmpty() ? 0 : Long.parseLong(sum) * 1024;
    }

    @Override
    public void close() {
        task.cancel();
    }
}
