package io.kvorum.torture;

import java.time.Duration;

/** Selects the faults of a run. */
sealed interface Plan {
    /** All kinds of faults in turn. */
    record Everything() implements Plan {}

    /** Only rounds with limited bandwidth and disturbed state transfers. */
    record Transfers() implements Plan {}

    /** Only {@link Backlog}. */
    record Backlogs() implements Plan {}

    /**
     * One {@link LargeTransfer}.
     *
     * @param maxPause the longest that a write at a healthy member may take
     */
    record CatchUp(int megabytes, int kbitPerSecond, Duration maxPause) implements Plan {}
}
