package io.kvorum.snapshot.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides when a snapshot or backup is tested, and when it is overdue. A time far in the future counts as old, because a wrong clock has recorded it. Pure. */
public final class SaveRules {
    /** The first test must not compete for the disk with the workloads that start with the server. */
    public static final Duration FIRST_TEST_DELAY = Duration.ofMinutes(10);

    /** The time after a start for saving a first or missed copy. */
    private static final Duration CATCH_UP = Duration.ofMinutes(30);

    private SaveRules() {}

    public static boolean hasPassed(Duration duration, Instant since, Instant now) {
        return Duration.between(since, now).abs().compareTo(duration) >= 0;
    }

    /**
     * @param interval zero disables the tests
     * @param mayPassNow true if the last test did not pass, and a newer copy may be tested early
     */
    public static boolean isTestDue(Duration interval, Optional<Instant> lastTest, boolean mayPassNow, Instant now) {
        return interval.isPositive()
                && (mayPassNow
                        || lastTest.map(time -> hasPassed(interval, time, now)).orElse(true));
    }

    /**
     * Returns the age at which a copy is overdue; empty while there is no schedule, or the server may still catch up.
     *
     * @param interval the longest time between two scheduled saves
     * @param duration the time that a save may take
     */
    public static Optional<Duration> maxAge(Optional<Duration> interval, Duration duration, Duration uptime) {
        return interval.map(time -> time.multipliedBy(2).plus(duration))
                .filter(age -> uptime.compareTo(age) > 0
                        || (uptime.compareTo(CATCH_UP) > 0 && uptime.compareTo(duration) > 0));
    }
}
