package io.kvorum.engine;

import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Flushes a fixed time after the first pending change, on a dedicated thread that sleeps while nothing is pending. */
final class FlushThread implements FlushSchedule {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** The delay before a flush. It is short, because a member that restarts without a quorum serves only the data in the database file. */
    private static final Duration DELAY = Duration.ofSeconds(1);
    /**
     * The delay before a flush of heartbeat writes. It is long, because each flush rewrites the upper pages of the database's trees, and
     * an idle cluster updates its leases continuously.
     */
    private static final Duration HEARTBEAT_DELAY = Duration.ofMinutes(15);

    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Threads.platform("store-flush"));

    FlushThread() {
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public void due(Runnable flush) {
        schedule(flush, DELAY);
    }

    @Override
    public void eventually(Runnable flush) {
        schedule(flush, HEARTBEAT_DELAY);
    }

    private void schedule(Runnable flush, Duration after) {
        // At most one flush of each kind is pending, so the queue is bounded. After the executor is shut down, no
        // further flush is needed.
        if (!thread.isShutdown()) {
            thread.schedule(flush, after.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void plenty(Runnable flush) {
        schedule(flush, Duration.ZERO);
    }

    @Override
    public void swept(Runnable flush) {
        due(flush);
    }

    @Override
    public void close(Runnable flush) {
        thread.shutdown();
        try {
            if (thread.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                flush.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
