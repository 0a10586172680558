package io.kvorum.snapshot.schedule;

import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The schedule of snapshots and of backups. It passes the latest scheduled time to a step, at that time and regularly in between. The step
 * compares it with the one that it has satisfied, so several missed times cause one save. Thread-safe.
 */
public final class SaveSchedule implements AutoCloseable {
    /** Limits the sleep, so that a clock change does not make the task miss a scheduled time. */
    private static final Duration LONGEST_SLEEP = Duration.ofSeconds(20);

    /** Saves what is due. */
    public interface Step {
        /** @param slot see {@link #slot}; empty if the schedule is disabled */
        void run(OptionalLong slot) throws IOException, InterruptedException;
    }

    private final Optional<CronTimes> times;
    private final InstantSource clock;
    private final BackgroundTask task;
    private volatile Instant checkedAt;

    public SaveSchedule(BackgroundTask.Builder task, Optional<CronTimes> times, InstantSource clock, Step step) {
        this.times = times;
        this.clock = clock;
        this.checkedAt = clock.instant();
        this.task = task.every(this::sleep).build(() -> {
            Instant now = clock.instant();
            checkedAt = now;
            step.run(times.stream().mapToLong(each -> slot(each, now)).findFirst());
        });
    }

    /** Returns the latest scheduled time in epoch seconds, which a save at this moment satisfies. */
    public static long slot(CronTimes times, Instant now) {
        return Math.max(0, times.last(now).orElse(Instant.EPOCH).getEpochSecond());
    }

    public void start() {
        task.start();
    }

    private Duration sleep() {
        Instant now = clock.instant();
        Duration wait = times.flatMap(each -> each.next(checkedAt))
                .map(next -> Duration.between(now, next))
                .filter(left -> left.compareTo(LONGEST_SLEEP) < 0)
                .orElse(LONGEST_SLEEP);
        return wait.isNegative() ? Duration.ofMillis(1) : wait.plusMillis(1);
    }

    @Override
    public void close() {
        task.close();
    }
}
