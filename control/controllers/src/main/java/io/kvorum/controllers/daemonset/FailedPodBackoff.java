package io.kvorum.controllers.daemonset;

import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.kvorum.client.ObjectKey;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits how often a DaemonSet replaces a failed pod on one node. A change to the DaemonSet resets it. Thread-safe. */
final class FailedPodBackoff {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(15));
    private static final Duration EXPIRY = BACKOFF.most().multipliedBy(2);

    private record Failures(String version, int count, long lastNanos) {}

    private final LongSupplier nanoTime;
    private final Map<ObjectKey, Map<String, Failures>> bySetAndNode = new HashMap<>();

    FailedPodBackoff(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the remaining back-off. If no back-off remains, records a replacement. */
    synchronized Duration acquire(DaemonSet set, String node) {
        long now = nanoTime.getAsLong();
        String version = set.getMetadata().getUid() + "/" + set.getMetadata().getGeneration();
        Map<String, Failures> byNode = bySetAndNode.computeIfAbsent(ObjectKey.of(set), _ -> new HashMap<>());
        byNode.values().removeIf(known -> !known.version.equals(version) || now - known.lastNanos > EXPIRY.toNanos());
        Failures before = byNode.getOrDefault(node, new Failures(version, 0, now));
        Duration left = BACKOFF.after(before.count).minusNanos(now - before.lastNanos);
        if (left.isPositive()) {
            return left;
        }
        byNode.put(node, new Failures(version, before.count + 1, now));
        return Duration.ZERO;
    }

    synchronized void forget(ObjectKey set) {
        bySetAndNode.remove(set);
    }
}
