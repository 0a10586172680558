package io.kvorum.model.task;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** The work done by all tasks of one name, including those that have ended. Thread-safe. */
public final class TaskUsage {
    private final LongAdder wakeUps = new LongAdder();
    private final LongAdder busyNanos = new LongAdder();

    TaskUsage() {}

    /** Returns how often a run has started, or has continued after waiting for work. */
    public long wakeUps() {
        return wakeUps.sum();
    }

    /** Returns the elapsed time of the runs without their waits for work. It includes I/O: Java has no CPU clock for a virtual thread. */
    public Duration busyTime() {
        return Duration.ofNanos(busyNanos.sum());
    }

    void wokeUp() {
        wakeUps.increment();
    }

    void worked(long nanos) {
        busyNanos.add(nanos);
    }
}
