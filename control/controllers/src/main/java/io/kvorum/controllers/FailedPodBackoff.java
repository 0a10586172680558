package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvorum.client.ObjectKey;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits how often a workload replaces failed pods, such as those that the kubelet rejects. A change to the workload resets it. Thread-safe. */
public final class FailedPodBackoff {
    /** The longest delay of a container in CrashLoopBackOff. */
    public static final Duration USUAL_LIMIT = Duration.ofMinutes(5);

    private record Failures(String version, int count, long lastNanos) {}

    private final Backoff backoff;
    private final LongSupplier nanoTime;
    private final Map<ObjectKey, Map<String, Failures>> byOwnerAndSubject = new HashMap<>();

    public FailedPodBackoff(Duration limit, LongSupplier nanoTime) {
        this.backoff = new Backoff(Duration.ofSeconds(1), limit);
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the remaining back-off. If no back-off remains, records a replacement.
     *
     * @param subject such as the pod's node; each has its own back-off
     */
    public synchronized Duration acquire(HasMetadata owner, String subject) {
        long now = nanoTime.getAsLong();
        long expiryNanos = backoff.most().multipliedBy(2).toNanos();
        String version =
                owner.getMetadata().getUid() + "/" + owner.getMetadata().getGeneration();
        Map<String, Failures> bySubject = byOwnerAndSubject.computeIfAbsent(ObjectKey.of(owner), _ -> new HashMap<>());
        bySubject.values().removeIf(known -> !known.version.equals(version) || now - known.lastNanos > expiryNanos);
        Failures before = bySubject.getOrDefault(subject, new Failures(version, 0, now));
        Duration left = backoff.after(before.count).minusNanos(now - before.lastNanos);
        if (left.isPositive()) {
            return left;
        }
        bySubject.put(subject, new Failures(version, before.count + 1, now));
        return Duration.ZERO;
    }

    public synchronized void forget(ObjectKey owner) {
        byOwnerAndSubject.remove(owner);
    }
}
