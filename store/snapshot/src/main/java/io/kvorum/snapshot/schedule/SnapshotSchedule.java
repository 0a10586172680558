package io.kvorum.snapshot.schedule;

import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots on a schedule, on a dedicated thread. If several scheduled times were missed, only one snapshot is taken. The caller
 * repeats a failed snapshot.
 */
public final class SnapshotSchedule implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

    /** Limits the sleep, so that a clock change does not make the thread miss a scheduled time. */
    private static final Duration LONGEST_SLEEP = Duration.ofSeconds(20);

    private final CronTimes times;
    private final InstantSource clock;
    private final Supplier<Optional<Instant>> latestTaken;
    private final Runnable take;
    private final BackgroundTask task;

    /** Scheduled times up to this one need no snapshot. This and the following field are used only by the task. */
    private Instant handled;

    private boolean isFirstRun = true;

    /**
     * Starts immediately.
     *
     * @param latestTaken the time of this schedule's newest snapshot; called once
     * @param take takes a snapshot; its exceptions are logged
     */
    public SnapshotSchedule(
            CronTimes times, InstantSource clock, Supplier<Optional<Instant>> latestTaken, Runnable take) {
        this.times = times;
        this.clock = clock;
        this.latestTaken = latestTaken;
        this.take = take;
        this.handled = clock.instant();
        // An upload over a slow link can take hours.
        this.task = BackgroundTask.named("snapshot-schedule")
                .every(this::sleep)
                .deadline(Duration.ofHours(12))
                .uninterruptible()
                .start(this::takeIfDue);
    }

    private void takeIfDue() {
        Instant now = clock.instant();
        if (isFirstRun && wasMissed(handled)) {
            LOG.atInfo().log("a scheduled snapshot was missed while this server was down; taking it now");
            takeOne();
        } else if (times.last(now).filter(handled::isBefore).isPresent()) {
            takeOne();
            handled = now;
        } else if (now.isBefore(handled)) {
            handled = now;
        }
        isFirstRun = false;
    }

    /** Returns true if a scheduled time was missed. A schedule that has no snapshot yet waits for its first scheduled time. */
    private boolean wasMissed(Instant now) {
        try {
            Optional<Instant> due = times.last(now);
            return latestTaken
                    .get()
                    .filter(taken -> due.isPresent() && taken.isBefore(due.get()))
                    .isPresent();
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("failed to check for a missed scheduled snapshot");
            return false;
        }
    }

    private Duration sleep() {
        Instant now = clock.instant();
        Duration wait = times.next(handled)
                .map(next -> Duration.between(now, next))
                .filter(left -> left.compareTo(LONGEST_SLEEP) < 0)
                .orElse(LONGEST_SLEEP);
        return wait.isNegative() ? Duration.ofMillis(1) : wait.plusMillis(1);
    }

    private void takeOne() {
        try {
            take.run();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("a scheduled snapshot failed");
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
