package io.kvorum.scheduler;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Changes that other threads hand to the scheduling thread, which owns all scheduling state. A change replaces the waiting one with
 * the same key, so the size is bounded by the number of objects. Thread-safe; posting never waits for a decision.
 */
final class PendingChanges {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition posted = lock.newCondition();
    private Map<Object, Runnable> changes = new LinkedHashMap<>();
    private boolean hasUrgent;
    private boolean wakesOnAnyChange;

    /** @param isUrgent false for a change that can wait while no pod is pending */
    void post(Object key, boolean isUrgent, Runnable change) {
        lock.lock();
        try {
            changes.put(key, change);
            hasUrgent |= isUrgent;
            if (isUrgent || wakesOnAnyChange) {
                posted.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Removes and returns the waiting changes by key, oldest first. */
    Map<Object, Runnable> drain() {
        lock.lock();
        try {
            if (changes.isEmpty()) {
                return Map.of();
            }
            Map<Object, Runnable> all = changes;
            changes = new LinkedHashMap<>();
            hasUrgent = false;
            return all;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for an urgent change, or for any change if pods are pending. May return early. */
    void await(long nanos, boolean hasPendingPods) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            wakesOnAnyChange = hasPendingPods;
            long left = nanos;
            while (left > 0 && !hasUrgent && (!hasPendingPods || changes.isEmpty())) {
                left = posted.awaitNanos(left);
            }
        } finally {
            lock.unlock();
        }
    }
}
