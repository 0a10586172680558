package io.kvorum.torture;

import java.time.Duration;

/** Selects the faults of a run. */
sealed interface FaultPlan {
    /** All kinds of faults in turn. */
    record Everything() implements FaultPlan {}

    /** Only rounds with limited bandwidth and disturbed state transfers. */
    record Transfers() implements FaultPlan {}

    /** Only {@link SendQueueBacklog}. */
    record Backlogs() implements FaultPlan {}

    /**
     * One {@link LargeTransfer}.
     *
     * @param maxPause the longest that a write at a healthy member may take
     */
    record CatchUp(int megabytes, int kbitPerSecond, Duration maxPause) implements FaultPlan {}
}
