package io.kvorum.server.health;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Reports that a node's pods have not returned since its host booted. Their stored statuses still say that they are ready, and a
 * workload becomes a problem only a minute after they are corrected. Thread-safe.
 */
public final class BootCheck {
    /** Longer than that minute. */
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final LongSupplier nanoTime;
    private volatile BooleanSupplier isStarting = () -> true;
    private volatile boolean isOver;

    BootCheck(boolean hasRebooted, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.isOver = !hasRebooted;
    }

    /** Call it before the container runtime starts, which creates its directory in {@code /run}. */
    public static BootCheck ofNode(Path dataDir) {
        NodePaths paths = NodePaths.under(dataDir);
        return new BootCheck(
                Files.exists(paths.containerdLog()) && Files.notExists(paths.containerdRun()), System::nanoTime);
    }

    /** Call it when the kubelet has started. */
    public void follow(BooleanSupplier hasStartingPods) {
        long endNanos = nanoTime.getAsLong() + LIMIT.toNanos();
        isStarting = () -> nanoTime.getAsLong() - endNanos < 0 && hasStartingPods.getAsBoolean();
    }

    public List<NodeProblem> problems() {
        if (isOver || !isStarting.getAsBoolean()) {
            isOver = true;
            return List.of();
        }
        return List.of(
                new NodeProblem(ProblemKind.PODS_STARTING, "the host has booted, and its pods are not ready yet"));
    }
}
