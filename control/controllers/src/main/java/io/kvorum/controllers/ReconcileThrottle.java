package io.kvorum.controllers;

import io.kvorum.client.ObjectKey;
import io.kvorum.client.reconcile.Reconciler;
import io.kvorum.client.reconcile.Result;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Delays the reconciliations of a key in proportion to the number of objects that each one visits. The events of an owner with thousands
 * of pods are then handled together, and use no more CPU than the events of an owner with few pods. Thread-safe.
 */
public final class ReconcileThrottle {
    private static final Duration PER_OBJECT = Duration.ofNanos(50_000);
    private static final int MAX_OBJECTS = 40_000;

    private final LongSupplier nanoTime;

    /** The end of each key's pause. The key's next reconciliation removes the entry, at the latest when the object is deleted. */
    private final Map<ObjectKey, Long> pauseEndNanos = new ConcurrentHashMap<>();

    ReconcileThrottle(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The pause after a visit to this many objects. */
    public static Duration pause(int objects) {
        return PER_OBJECT.multipliedBy(Math.min(objects, MAX_OBJECTS));
    }

    void visited(ObjectKey key, int objects) {
        pauseEndNanos.put(key, nanoTime.getAsLong() + pause(objects).toNanos());
    }

    /** Runs the reconciler. During a pause, requeues the key for the end of the pause instead. */
    Result reconcile(ObjectKey key, Reconciler reconciler) {
        Long end = pauseEndNanos.get(key);
        if (end != null) {
            long leftNanos = end - nanoTime.getAsLong();
            if (leftNanos > 0) {
                return Result.again(Duration.ofNanos(leftNanos));
            }
            pauseEndNanos.remove(key);
        }
        return reconciler.reconcile(key);
    }
}
