package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Tracks, per key, the creations and deletions that a controller has requested but not yet observed, so that a stale cache does not
 * cause duplicate requests. Expectations expire after five minutes and the key is reconciled again, because an informer that lost its
 * watch never reports a pod that was created and deleted meanwhile. Thread-safe.
 */
public final class Expectations {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final class Open {
        private int creations;
        private final Set<String> deletions = new HashSet<>();
        private long sinceNanos;
    }

    private final BiConsumer<ObjectKey, Duration> lookAgain;
    private final LongSupplier nanoTime;
    private final Map<ObjectKey, Open> open = new HashMap<>();

    /** @param lookAgain requeues a key after a delay */
    public Expectations(BiConsumer<ObjectKey, Duration> lookAgain) {
        this(lookAgain, System::nanoTime);
    }

    Expectations(BiConsumer<ObjectKey, Duration> lookAgain, LongSupplier nanoTime) {
        this.lookAgain = lookAgain;
        this.nanoTime = nanoTime;
    }

    /** Returns true if all expected changes have been observed. Call it before reading the informer. */
    public synchronized boolean areMet(ObjectKey key) {
        Open wanted = open.get(key);
        if (wanted == null || (wanted.creations <= 0 && wanted.deletions.isEmpty())) {
            return true;
        }
        Duration left = TIMEOUT.minusNanos(nanoTime.getAsLong() - wanted.sinceNanos);
        if (left.isPositive()) {
            lookAgain.accept(key, left);
            return false;
        }
        open.remove(key);
        return true;
    }

    public synchronized void expectCreation(ObjectKey key) {
        Open wanted = renewed(key);
        wanted.creations++;
    }

    /** Deletes a pod and expects its deletion, unless the server rejects the request; false if it no longer exists. */
    public boolean delete(ObjectKey key, Pod pod, ObjectApi api) {
        String uid = pod.getMetadata().getUid();
        expectDeletion(key, uid);
        boolean isAwaited = false;
        try {
            isAwaited = api.delete(pod, ObjectApi.Dependents.BACKGROUND);
        } finally {
            if (!isAwaited) {
                deletionEnded(key, uid);
            }
        }
        return isAwaited;
    }

    private synchronized void expectDeletion(ObjectKey key, String uid) {
        renewed(key).deletions.add(uid);
    }

    /** Called when the informer shows the creation or the server rejects it. */
    public synchronized void creationEnded(ObjectKey key) {
        Open wanted = open.get(key);
        if (wanted != null) {
            wanted.creations--;
        }
    }

    /** Called when the informer shows the deletion or the server rejects it. */
    public synchronized void deletionEnded(ObjectKey key, String uid) {
        Open wanted = open.get(key);
        if (wanted != null) {
            wanted.deletions.remove(uid);
        }
    }

    public synchronized void forget(ObjectKey key) {
        open.remove(key);
    }

    private Open renewed(ObjectKey key) {
        Open wanted = open.get(key);
        if (wanted == null || (wanted.creations <= 0 && wanted.deletions.isEmpty())) {
            wanted = new Open();
            open.put(key, wanted);
        }
        wanted.sinceNanos = nanoTime.getAsLong();
        lookAgain.accept(key, TIMEOUT);
        return wanted;
    }
}
