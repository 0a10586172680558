package io.kvorum.kubelet.server.metrics;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Computes CPU usage from cumulative counters: between two samples that are at least ten seconds apart, and initially over the whole
 * lifetime. Thread-safe.
 */
final class CpuUsage {
    private static final long SHORTEST_NANOS = Duration.ofSeconds(10).toNanos();

    private record Reading(long usedNanos, long atNanos) {}

    private record Window(Reading begin, Reading latest) {
        Window moved(Reading now) {
            return now.atNanos - latest.atNanos >= SHORTEST_NANOS ? new Window(latest, now) : this;
        }
    }

    private final Map<String, Window> windows = new ConcurrentHashMap<>();

    /**
     * @param usedNanos the cumulative CPU time
     * @param age the time over which it accumulated
     * @param atNanos monotonic
     * @return CPU nanoseconds per second
     */
    long nanoCores(String what, long usedNanos, Duration age, long atNanos) {
        Reading now = new Reading(usedNanos, atNanos);
        Reading birth = new Reading(0, atNanos - age.toNanos());
        Reading begin = windows.compute(
                        what, (same, known) -> known == null ? new Window(birth, now) : known.moved(now))
                .begin();
        long elapsed = atNanos - begin.atNanos;
        return elapsed <= 0 ? 0 : (long) (1e9 * Math.max(0, usedNanos - begin.usedNanos) / elapsed);
    }

    /** Drops the samples of all keys that are not in {@code present}. */
    void keep(Set<String> present) {
        windows.keySet().retainAll(present);
    }
}
