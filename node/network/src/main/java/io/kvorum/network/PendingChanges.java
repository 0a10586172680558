package io.kvorum.network;

import io.kvorum.model.TimerGrid;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Coalesces the changes that a task must apply to the kernel. A change stays pending until it is {@link #applied}, so no exception loses
 * it. The initial state counts as a change. Any thread may {@link #signal} and {@link #wake}; only the task calls the other methods.
 */
public final class PendingChanges {
    /** Holds at most one of each: true for a change, and false for a wake-up. */
    private final BlockingQueue<Boolean> signals = new ArrayBlockingQueue<>(2);

    private boolean isPending = true;

    public void signal() {
        add(true);
    }

    /** Ends the current or next wait without a change. */
    public void wake() {
        add(false);
    }

    private synchronized void add(boolean isChange) {
        if (!signals.contains(isChange)) {
            signals.add(isChange);
        }
    }

    /** Waits for a change, and returns false if none is pending after the timeout. */
    public boolean await(BackgroundTask task, Duration timeout) throws InterruptedException {
        if (!isPending) {
            task.progressed();
            isPending = Boolean.TRUE.equals(
                    task.idle(() -> signals.poll(TimerGrid.align(timeout).toNanos(), TimeUnit.NANOSECONDS)));
        }
        return isPending;
    }

    /** Begins an update after a delay, so that it covers a whole burst of changes. */
    public void gather(Duration delay) throws InterruptedException {
        isPending = true;
        Thread.sleep(delay);
        signals.remove(true);
    }

    public void applied() {
        isPending = false;
    }
}
