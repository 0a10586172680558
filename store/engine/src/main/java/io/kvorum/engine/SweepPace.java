package io.kvorum.engine;

import java.time.Duration;

/**
 * Sizes the steps that delete compacted history, and the pauses between them. A write waits for the running step, so the size depends on
 * the duration of the previous step. Not thread-safe.
 */
final class SweepPace {
    static final int FEWEST_RECORDS = 10;
    static final int MAX_RECORDS = 1000;

    /**
     * The longest pause between steps. It is limited because a step that was slow due to a hung disk or a stopped process does not
     * predict the duration of the next step.
     */
    static final Duration LONGEST_REST = Duration.ofSeconds(1);

    private static final Duration SHORT_STEP = Duration.ofNanos(500_000);

    /** The pause is this many times as long as a step, to leave CPU and disk to writers. */
    private static final int REST_FACTOR = 4;

    private int records = FEWEST_RECORDS;
    private Duration rest = Duration.ZERO;

    int records() {
        return records;
    }

    Duration rest() {
        return rest;
    }

    /**
     * @param step the duration of the last step, excluding the wait for the write lock, or heavy writing would stall the sweep
     * @param isAwaited whether a caller, such as {@code etcdctl compact --physical}, waits for the sweep
     */
    void adapt(Duration step, boolean isAwaited) {
        boolean isShort = step.compareTo(SHORT_STEP) < 0;
        records = Math.clamp(isShort ? records * 2L : records / 2, FEWEST_RECORDS, MAX_RECORDS);
        Duration wanted = isAwaited ? step : step.multipliedBy(REST_FACTOR);
        rest = wanted.compareTo(LONGEST_REST) < 0 ? wanted : LONGEST_REST;
    }
}
