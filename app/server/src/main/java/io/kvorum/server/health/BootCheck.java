package io.kvorum.server.health;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that a node's pods have not returned since its host booted. Their stored statuses still say that they are ready, and a
 * workload becomes a problem only a minute after they are corrected. A file in {@code /run} keeps the report across a restart of the node,
 * which follows a boot with a new address. Thread-safe.
 */
public final class BootCheck {
    private static final Logger LOG = LoggerFactory.getLogger(BootCheck.class);

    /** Longer than that minute. */
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final Path marker;
    private final LongSupplier nanoTime;
    private volatile BooleanSupplier isStarting = () -> true;
    private volatile boolean isOver;

    BootCheck(boolean hasRebooted, Path marker, LongSupplier nanoTime) {
        this.marker = marker;
        this.nanoTime = nanoTime;
        this.isOver = !hasRebooted && Files.notExists(marker);
        if (hasRebooted) {
            try {
                Files.createDirectories(marker.resolveSibling(""));
                Files.writeString(marker, "");
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("failed to record the boot of the host");
            }
        }
    }

    /** Call it before the container runtime starts, which creates its directory in {@code /run}. */
    public static BootCheck ofNode(Path dataDir) {
        NodePaths paths = NodePaths.under(dataDir);
        return new BootCheck(
                Files.exists(paths.containerdLog()) && Files.notExists(paths.containerdRun()),
                paths.run().resolve("pods-starting"),
                System::nanoTime);
    }

    /** Call it when the kubelet has started. */
    public void follow(BooleanSupplier hasStartingPods) {
        long endNanos = nanoTime.getAsLong() + LIMIT.toNanos();
        isStarting = () -> nanoTime.getAsLong() - endNanos < 0 && hasStartingPods.getAsBoolean();
    }

    public List<NodeProblem> problems() {
        if (!isOver && !isStarting.getAsBoolean()) {
            isOver = true;
            try {
                Files.deleteIfExists(marker);
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("failed to record that the pods have started");
            }
        }
        if (isOver) {
            return List.of();
        }
        return List.of(
                new NodeProblem(ProblemKind.PODS_STARTING, "the host has booted, and its pods are not ready yet"));
    }
}
