package io.kvorum.jraft.time;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.kvorum.jraft.threads.PriorityThreads;
import io.kvorum.model.task.Threads;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs all JRaft timers on two threads that sleep until a timer is due; JRaft's timing wheel wakes 1,000 times per second for each
 * timer. JRaft creates the only instance and keeps it for the life of the process. Thread-safe.
 */
@SPI(name = "kvorum", priority = 10)
public final class TwoThreadTimers implements RaftTimerFactory, Timer, Scheduler {
    private final ScheduledThreadPoolExecutor threads =
            new ScheduledThreadPoolExecutor(2, PriorityThreads.by(Threads.platform("raft-timer")));
    /** The time at which the newest timer of each call site expires. */
    private final Map<Class<?>, Long> dueNanos = new ConcurrentHashMap<>();

    public TwoThreadTimers() {
        threads.setRemoveOnCancelPolicy(true);
    }

    public ScheduledThreadPoolExecutor threads() {
        return threads;
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return this;
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return this;
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return this;
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return this;
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return this;
    }

    @Override
    public Timer createTimer(String name) {
        return this;
    }

    @Override
    public Scheduler createScheduler(int workers, String name) {
        return this;
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        var timeout = new Once(task);
        timeout.future = threads.schedule(timeout, delay, unit);
        return timeout;
    }

    /** Does nothing: the timers are shared, and the caller has already cancelled its own tasks. */
    @Override
    public Set<Timeout> stop() {
        return Set.of();
    }

    /**
     * Shortens the delay by up to half if the timer then expires together with another one of the same call site. The heartbeats to all
     * followers thus wake each thread once.
     */
    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        long now = System.nanoTime();
        long wanted = unit.toNanos(delay);
        long due = dueNanos.merge(
                command.getClass(),
                now + wanted,
                (other, own) -> own - other >= 0 && own - other <= wanted / 2 ? other : own);
        return new Uninterrupted<>(threads.schedule(command, due - now, TimeUnit.NANOSECONDS));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable command, long initialDelay, long period, TimeUnit unit) {
        return new Uninterrupted<>(threads.scheduleAtFixedRate(command, initialDelay, period, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long initialDelay, long delay, TimeUnit unit) {
        return new Uninterrupted<>(threads.scheduleWithFixedDelay(command, initialDelay, delay, unit));
    }

    @Override
    public void shutdown() {
        // The timers are shared; see stop.
    }

    private final class Once implements Timeout, Runnable {
        private final TimerTask task;
        private volatile @org.jspecify.annotations.Nullable ScheduledFuture<?> future;
        private volatile boolean ran;

        Once(TimerTask task) {
            this.task = task;
        }

        @Override
        public void run() {
            ran = true;
            try {
                task.run(this);
            } catch (Exception e) {
                org.slf4j.LoggerFactory.getLogger(TwoThreadTimers.class)
                        .atError()
                        .setCause(e)
                        .log("a Raft timer task failed");
            }
        }

        @Override
        public Timer timer() {
            return TwoThreadTimers.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public boolean isExpired() {
            return ran;
        }

        @Override
        public boolean isCancelled() {
            ScheduledFuture<?> scheduled = future;
            return scheduled != null && scheduled.isCancelled();
        }

        @Override
        public boolean cancel() {
            ScheduledFuture<?> scheduled = future;
            return scheduled != null && scheduled.cancel(false);
        }
    }

    /** A future that never interrupts. JRaft cancels with an interrupt, which would close the log files that the thread is reading. */
    private record Uninterrupted<V>(ScheduledFuture<V> future) implements ScheduledFuture<V> {
        @Override
        public boolean cancel(boolean mayInterrupt) {
            return future.cancel(false);
        }

        @Override
        public boolean isCancelled() {
            return future.isCancelled();
        }

        @Override
        public boolean isDone() {
            return future.isDone();
        }

        @Override
        public V get() throws InterruptedException, java.util.concurrent.ExecutionException {
            return future.get();
        }

        @Override
        public V get(long timeout, TimeUnit unit)
                throws InterruptedException, java.util.concurrent.ExecutionException,
                        java.util.concurrent.TimeoutException {
            return future.get(timeout, unit);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return future.getDelay(unit);
        }

        @Override
        public int compareTo(java.util.concurrent.Delayed other) {
            return future.compareTo(other instanceof Uninterrupted<?> that ? that.future : other);
        }
    }
}
