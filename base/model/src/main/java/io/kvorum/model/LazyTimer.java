package io.kvorum.model;

import java.time.Duration;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * A timer for deadlines that are rarely reached. The JDK's timers, and a timed wait on a virtual thread, wake a timer thread for each
 * deadline that is set or cancelled. This timer passes a deadline to the JDK only when the deadline is near. Thread-safe.
 */
public final class LazyTimer {
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
    private static final long NEAR_NANOS = 2 * SWEEP_INTERVAL.toNanos();

    private final Set<Timeout> distant = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();

    /** @param task runs on a shared thread and must not block */
    public Timeout schedule(long delayNanos, Runnable task) {
        Timeout timeout = new Timeout(System.nanoTime() + delayNanos, task);
        if (delayNanos <= NEAR_NANOS) {
            after(delayNanos, timeout::expire);
        } else {
            distant.add(timeout);
            scheduleSweep();
        }
        return timeout;
    }

    /** As {@link LockSupport#parkNanos(long)}. */
    public void park(long nanos) {
        if (nanos <= NEAR_NANOS) {
            LockSupport.parkNanos(this, nanos);
            return;
        }
        Timeout timeout = schedule(nanos, new Unpark(Thread.currentThread()));
        LockSupport.park(this);
        timeout.cancel();
    }

    /** As {@link CompletableFuture#get(long, TimeUnit)}. */
    public <T> T await(CompletableFuture<T> future, Duration patience)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!future.isDone()) {
            long deadline = System.nanoTime() + patience.toNanos();
            Unpark unpark = new Unpark(Thread.currentThread());
            future.whenComplete((_, _) -> unpark.run());
            for (long left = patience.toNanos(); !future.isDone(); left = deadline - System.nanoTime()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (left <= 0) {
                    throw new TimeoutException();
                }
                park(left);
            }
        }
        return future.get();
    }

    private void scheduleSweep() {
        if (!isSweepScheduled.get() && isSweepScheduled.compareAndSet(false, true)) {
            after(TimerGrid.align(SWEEP_INTERVAL).toNanos(), this::sweep);
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        for (Iterator<Timeout> each = distant.iterator(); each.hasNext(); ) {
            Timeout timeout = each.next();
            if (timeout.dueNanos - now <= NEAR_NANOS) {
                each.remove();
                after(timeout.dueNanos - now, timeout::expire);
            }
        }
        isSweepScheduled.set(false);
        if (!distant.isEmpty()) {
            scheduleSweep();
        }
    }

    private static void after(long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(task);
    }

    private record Unpark(Thread thread) implements Runnable {
        @Override
        public void run() {
            LockSupport.unpark(thread);
        }
    }

    /** A scheduled task. */
    public final class Timeout {
        private final long dueNanos;
        private final Runnable task;
        private volatile boolean isCancelled;

        private Timeout(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        /** Cancels the task. A task that is due at this moment may still run. */
        public void cancel() {
            isCancelled = true;
            distant.remove(this);
        }

        private void expire() {
            if (!isCancelled) {
                task.run();
            }
        }
    }
}
