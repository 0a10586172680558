package io.kvorum.server.health;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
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

    /** The time for the EndpointSlices and the Service rules of the other nodes to follow, on hosts that are all busy starting. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(10);

    private final Path marker;
    private final LongSupplier nanoTime;
    private volatile BooleanSupplier isStarting = () -> true;
    private volatile boolean isOver;
    private @Nullable Long readyAtNanos;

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

    /** Also samples the pods between requests for the status, because the propagation time starts with a sample. */
    public void addTo(NodeMonitor monitor) {
        monitor.watch(this::problems);
        monitor.measure(Schedule.every(Duration.ZERO), () -> {
            update();
            return List.of();
        });
    }

    /** Call it when the kubelet has started. */
    public void follow(BooleanSupplier hasStartingPods) {
        long endNanos = nanoTime.getAsLong() + LIMIT.toNanos();
        isStarting = () -> nanoTime.getAsLong() - endNanos < 0 && !hasPropagated(hasStartingPods.getAsBoolean());
    }

    private synchronized boolean hasPropagated(boolean hasStartingPods) {
        if (hasStartingPods) {
            readyAtNanos = null;
            return false;
        }
        if (readyAtNanos == null) {
            readyAtNanos = nanoTime.getAsLong();
        }
        return nanoTime.getAsLong() - readyAtNanos >= PROPAGATION_TIME.toNanos();
    }

    private void update() {
        if (!isOver && !isStarting.getAsBoolean()) {
            isOver = true;
            try {
                Files.deleteIfExists(marker);
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("failed to record that the pods have started");
            }
        }
    }

    List<NodeProblem> problems() {
        update();
        if (isOver) {
            return List.of();
        }
        return List.of(
                new NodeProblem(ProblemKind.PODS_STARTING, "the host has booted, and its pods may not serve yet"));
    }
}
