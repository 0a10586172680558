package io.kvorum.jraft.threads;

import io.kvorum.model.linux.ThreadPriority;
import java.util.concurrent.ThreadFactory;

/**
 * Raises the scheduling priority of the threads for votes and heartbeats, so that members on an overloaded host do not consider each
 * other failed. The threads that write and apply entries are excluded: they would wake for each entry instead of batching. Has an effect
 * only as root. Thread-safe.
 */
public final class PriorityThreads {

    /** A thread with this nice value gets ten times the CPU time of an ordinary thread, and runs as soon as it wakes up. */
    static final int NICENESS = -10;

    private PriorityThreads() {}

    /** Wraps the factory so that its threads have a raised priority. */
    public static ThreadFactory by(ThreadFactory factory) {
        return work -> factory.newThread(() -> {
            ThreadPriority.raise(NICENESS);
            work.run();
        });
    }
}
