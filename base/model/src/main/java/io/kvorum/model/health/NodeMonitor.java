package io.kvorum.model.health;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Collects the problems of this node from the checks that its features add. One task runs all measurements. Thread-safe. */
public final class NodeMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);
    private static final Duration TICK = Duration.ofSeconds(10);
    /** A check that has found a problem runs at least this often, so that the problem is confirmed and ends soon. */
    private static final Duration RECHECK = Duration.ofMinutes(1);

    private static final int LOGGED_FAILURE = 3;

    private final LongSupplier nanoTime;
    private final List<Supplier<List<NodeProblem>>> sources = new CopyOnWriteArrayList<>();
    private final List<Measurement> measurements = new CopyOnWriteArrayList<>();
    private final BackgroundTask task = BackgroundTask.named("node-checks")
            .after(TICK)
            .every(TICK)
            .onPlatformThread()
            .build(this::runDue);
    private volatile Function<Path, DiskAmount> erasable = _ -> DiskAmount.NONE;

    /** A measurement that may block. */
    public interface Check {
        List<NodeProblem> run() throws IOException;
    }

    /**
     * The times at which a check runs.
     *
     * @param confirmation the time for which it must find problems before they are reported
     */
    public record Schedule(Duration delay, Duration interval, Duration confirmation) {
        public static Schedule every(Duration interval) {
            return new Schedule(Duration.ZERO, interval, Duration.ZERO);
        }

        public Schedule after(Duration first) {
            return new Schedule(first, interval, confirmation);
        }

        public Schedule confirmedFor(Duration time) {
            return new Schedule(delay, interval, time);
        }
    }

    public NodeMonitor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Adds a component that knows its problems. It must not block. */
    public void watch(Supplier<List<NodeProblem>> source) {
        sources.add(source);
    }

    public void measure(Schedule schedule, Check check) {
        var measurement = new Measurement(schedule, check, nanoTime.getAsLong());
        measurements.add(measurement);
        watch(() -> measurement.confirmed);
    }

    /** Sets the source of {@link #erasable}. */
    public void countAsFree(Function<Path, DiskAmount> source) {
        erasable = source;
    }

    /** Returns the data on a directory's file system that the node erases by itself when it needs the space. */
    public DiskAmount erasable(Path directory) {
        return erasable.apply(directory);
    }

    public void start() {
        task.start();
    }

    /** Does not block. */
    public List<NodeProblem> problems() {
        return sources.stream().flatMap(source -> source.get().stream()).toList();
    }

    void runDue() {
        measurements.forEach(measurement -> measurement.runIfDue(nanoTime.getAsLong()));
    }

    @Override
    public void close() {
        task.cancel();
    }

    /** A check and its last result. Other threads read only {@code confirmed}. */
    private static final class Measurement {
        private final Schedule schedule;
        private final Check check;
        private long dueNanos;
        private long failures;
        private long failingSinceNanos;
        private boolean isFailing;
        private volatile List<NodeProblem> confirmed = List.of();

        Measurement(Schedule schedule, Check check, long nowNanos) {
            this.schedule = schedule;
            this.check = check;
            this.dueNanos = nowNanos + schedule.delay().toNanos();
        }

        void runIfDue(long nowNanos) {
            if (nowNanos - dueNanos < 0) {
                return;
            }
            try {
                record(check.run(), nowNanos);
                failures = 0;
            } catch (IOException | UncheckedIOException | EnvironmentFailed failure) {
                // A passing cause, such as a lost server, is the subject of another check. A lasting one is logged
                // once.
                failures++;
                LOG.atLevel(failures == LOGGED_FAILURE ? Level.WARN : Level.DEBUG)
                        .setCause(failure)
                        .log("a node check keeps failing; its last result remains");
            }
            long interval = schedule.interval().toNanos();
            dueNanos = nowNanos + (isFailing ? Math.min(interval, RECHECK.toNanos()) : interval);
        }

        private void record(List<NodeProblem> found, long nowNanos) {
            if (!isFailing) {
                failingSinceNanos = nowNanos;
            }
            isFailing = !found.isEmpty();
            confirmed = nowNanos - failingSinceNanos >= schedule.confirmation().toNanos() ? found : List.of();
        }
    }
}
