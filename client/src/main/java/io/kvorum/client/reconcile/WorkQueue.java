package io.kvorum.client.reconcile;

import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A deduplicating work queue. A key that is added while it is being processed is queued again afterwards, and a failed key is retried
 * with backoff. Bounded by the number of distinct keys, which is the number of objects. Uses a monotonic clock. Thread-safe.
 */
public final class WorkQueue<K extends Comparable<K>> implements AutoCloseable {
    private record Delayed<K>(long atNanos, long order, K key) {}

    /** The number of waiting keys, and the total and longest running time of the keys that are being processed. */
    public record Load(int depth, long unfinishedNanos, long longestNanos) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Backoff backoff;
    /** The keys that wait for a worker, with the time at which each was added. */
    private final Map<K, Long> waitingSinceNanos = new HashMap<>();
    /** The waiting keys, except those that are still being processed. */
    private final ArrayDeque<K> order = new ArrayDeque<>();

    private final Map<K, Long> workingSinceNanos = new HashMap<>();
    private final Map<K, Long> dueNanos = new HashMap<>();
    private final PriorityQueue<Delayed<K>> delayed = new PriorityQueue<>(
            Comparator.<Delayed<K>>comparingLong(d -> d.atNanos).thenComparingLong(d -> d.order));
    private final Map<K, Integer> failures = new HashMap<>();
    private QueueObserver observer = QueueObserver.NONE;
    private long counter;
    /** The total time that {@link #skipTime} has added to the clock of delayed keys. */
    private long skippedNanos;

    private boolean closed;

    public WorkQueue(Backoff backoff) {
        this.backoff = backoff;
    }

    /** Reports this queue's events until it is closed. Call it before keys are added. */
    public void observeWith(QueueObserver newObserver) {
        lock.lock();
        try {
            observer = newObserver;
        } finally {
            lock.unlock();
        }
    }

    /** Enqueues the key. */
    public void add(K key) {
        lock.lock();
        try {
            addLocked(key);
        } finally {
            lock.unlock();
        }
    }

    /** Enqueues the key after a delay; the earliest of several pending delays applies. */
    public void addAfter(K key, Duration delay) {
        lock.lock();
        try {
            observer.retried();
            if (!delay.isPositive()) {
                addLocked(key);
                return;
            }
            long at = System.nanoTime() + skippedNanos + delay.toNanos();
            Long earlier = dueNanos.get(key);
            if (!closed && (earlier == null || at - earlier < 0)) {
                dueNanos.put(key, at);
                delayed.add(new Delayed<>(at, counter++, key));
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Enqueues the key after its backoff; returns its number of consecutive failures. */
    public int addFailed(K key) {
        int count;
        lock.lock();
        try {
            count = failures.merge(key, 1, Integer::sum);
        } finally {
            lock.unlock();
        }
        addAfter(key, backoff.after(count));
        return count;
    }

    /** Resets the key's backoff after a success. */
    public void forgetFailures(K key) {
        lock.lock();
        try {
            failures.remove(key);
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next key and marks it as being processed; empty at the deadline or when closed. */
    public Optional<K> take(Duration wait) throws InterruptedException {
        long deadline = System.nanoTime() + wait.toNanos();
        lock.lockInterruptibly();
        try {
            while (!closed) {
                long now = System.nanoTime();
                promote(now);
                K next = order.poll();
                if (next != null) {
                    beginWork(next, now);
                    return Optional.of(next);
                }
                long until = delayed.isEmpty() ? deadline : min(deadline, delayed.element().atNanos - skippedNanos);
                if (deadline - now <= 0) {
                    return Optional.empty();
                }
                changed.await(Math.max(1, until - now), TimeUnit.NANOSECONDS);
            }
            return Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    /** Marks a key from {@link #take} as processed. If it was added meanwhile, it is queued again. */
    public void done(K key) {
        lock.lock();
        try {
            Long since = workingSinceNanos.remove(key);
            if (since == null) {
                return;
            }
            observer.processed(System.nanoTime() - since);
            if (waitingSinceNanos.containsKey(key)) {
                order.add(key);
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Shortens all pending delays as if the time had passed, for a test that advances its clock. Keys that are being processed are queued
     * again, because their workers may compute a delay from the earlier time.
     */
    public void skipTime(Duration time) {
        lock.lock();
        try {
            skippedNanos += time.toNanos();
            List.copyOf(workingSinceNanos.keySet()).forEach(this::addLocked);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    public Load load() {
        lock.lock();
        try {
            long now = System.nanoTime();
            promote(now); // otherwise due keys would not count while all workers are busy
            LongSummaryStatistics running = workingSinceNanos.values().stream()
                    .mapToLong(since -> now - since)
                    .summaryStatistics();
            return new Load(waitingSinceNanos.size(), running.getSum(), Math.max(0, running.getMax()));
        } finally {
            lock.unlock();
        }
    }

    public boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            observer.closed();
            observer = QueueObserver.NONE;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void addLocked(K key) {
        if (closed || waitingSinceNanos.containsKey(key)) {
            return;
        }
        waitingSinceNanos.put(key, System.nanoTime());
        observer.added();
        if (!workingSinceNanos.containsKey(key)) {
            order.add(key);
            changed.signal();
        }
    }

    private void beginWork(K key, long now) {
        long since = Objects.requireNonNull(waitingSinceNanos.remove(key));
        workingSinceNanos.put(key, now);
        observer.taken(Math.max(0, now - since)); // a delayed key that was just queued has an add time later than `now`
    }

    private void promote(long now) {
        while (!delayed.isEmpty() && delayed.element().atNanos - skippedNanos - now <= 0) {
            Delayed<K> due = delayed.remove();
            Long wanted = dueNanos.get(due.key);
            if (wanted != null && wanted == due.atNanos) {
                dueNanos.remove(due.key);
                addLocked(due.key);
            }
        }
    }

    private static long min(long one, long other) {
        return one - other <= 0 ? one : other;
    }
}
