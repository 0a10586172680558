package io.kvorum.status.forecast;

import java.time.Duration;

/** Limits repeated work to 0.5% of a core on average. Unused time accumulates, so that a small site need not wait. Not thread-safe. */
final class CpuBudget {
    private static final int PAUSE_FACTOR = 200;
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
    /** Corresponds to 3 s of CPU time. */
    private static final Duration MAX_CREDIT = Duration.ofMinutes(10);

    /** The monotonic time at which all work so far is paid for. */
    private Duration paidAt;

    CpuBudget(Duration now) {
        this.paidAt = now.minus(MAX_CREDIT);
    }

    /** Returns the earliest time of the next run, after one that has just ended. */
    Duration spend(Duration cpuTime, Duration now) {
        paidAt = later(paidAt, now.minus(MAX_CREDIT)).plus(cpuTime.multipliedBy(PAUSE_FACTOR));
        return later(paidAt, now.plus(MIN_PAUSE));
    }

    private static Duration later(Duration first, Duration second) {
        return first.compareTo(second) >= 0 ? first : second;
    }
}
