package io.kvorum.scheduler;

import java.util.function.Supplier;

/** Receives the events of a {@link Scheduler}, for metrics. Called on any thread, and must not block. */
public interface SchedulerObserver {
    /** @param pending returns the current numbers on any thread, until {@link #stopped} */
    default void started(Supplier<PendingPods> pending) {}

    default void stopped() {}

    /** The nodes have been filtered and scored. */
    default void decided(SchedulingAttempt attempt) {}

    /** The binding has been written. */
    default void scheduled(SchedulingAttempt attempt) {}

    default void unschedulable(SchedulingAttempt attempt) {}

    default void failed(SchedulingAttempt attempt) {}

    /** @param victims the number of pods selected for deletion; 0 if preemption cannot help */
    default void preemptionTried(int victims) {}
}
