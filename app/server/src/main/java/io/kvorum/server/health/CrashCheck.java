package io.kvorum.server.health;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a process that keeps crashing, although it is healthy in between. A file in {@code /run} counts the starts since the last
 * clean stop or stable run. Thread-safe.
 */
public final class CrashCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CrashCheck.class);
    private static final int REPORTED_CRASHES = 3;
    private static final Duration STABLE = Duration.ofMinutes(2);

    private final Path file;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final long crashes;

    CrashCheck(Path file, LongSupplier nanoTime) {
        this.file = file;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.crashes = recordStart();
    }

    /** Call it while this process has locked the data directory. */
    public static CrashCheck ofNode(Path dataDir) {
        return new CrashCheck(NodePaths.under(dataDir).run().resolve("starts"), System::nanoTime);
    }

    /** The monotonic clock is the same for all processes of one boot. */
    private long recordStart() {
        long count = 0;
        try {
            String[] previous = (Files.exists(file) ? Files.readString(file) : "").split(" ", -1);
            if (previous.length == 2 && previous[0].matches("\\d{1,9}") && previous[1].matches("-?\\d{1,18}")) {
                boolean wasStable = startNanos - Long.parseLong(previous[1]) >= STABLE.toNanos();
                count = wasStable ? 1 : Long.parseLong(previous[0]) + 1;
            }
            Files.createDirectories(file.resolveSibling(""));
            Files.writeString(file, count + " " + startNanos);
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to record the start of this process");
        }
        return count;
    }

    public List<NodeProblem> problems() {
        return crashes >= REPORTED_CRASHES && nanoTime.getAsLong() - startNanos < STABLE.toNanos()
                ? List.of(new NodeProblem(
                        ProblemKind.SERVICE_CRASHING,
                        "the service has crashed or was killed %d times in a row".formatted(crashes)))
                : List.of();
    }

    @Override
    public void close() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to record the stop of this process");
        }
    }
}
