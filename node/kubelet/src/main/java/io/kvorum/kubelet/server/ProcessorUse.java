package io.kvorum.kubelet.server;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Current processor use out of counters that only grow: over the time between two questions that lie ten seconds or more
 * apart, at first over the whole life of what is measured. Any thread.
 */
final class ProcessorUse {
    private static final long SHORTEST_NANOS = Duration.ofSeconds(10).toNanos();

    private record Reading(long usedNanos, long atNanos) {}

    private record Window(Reading begin, Reading latest) {
        Window moved(Reading now) {
            return now.atNanos - latest.atNanos >= SHORTEST_NANOS ? new Window(latest, now) : this;
        }
    }

    private final Map<String, Window> windows = new ConcurrentHashMap<>();

    /**
     * @param usedNanos of one processor since it began
     * @param age since then
     * @param atNanos monotonic
     * @return nanoseconds of one processor in each second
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

    /** Forgets all others. */
    void keep(Set<String> present) {
        windows.keySet().retainAll(present);
    }
}
