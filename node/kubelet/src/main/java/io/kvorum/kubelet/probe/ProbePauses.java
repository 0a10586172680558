package io.kvorum.kubelet.probe;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The pods that are frozen or were frozen recently, whose failed probes do not count. Thread-safe. */
public final class ProbePauses {
    /** A pod needs some time for the requests that have queued up. */
    private static final Duration RECOVERY = Duration.ofSeconds(2);

    private static final Duration MEMORY = Duration.ofHours(1);

    private final Map<String, Long> endNanos = new ConcurrentHashMap<>();

    /** Sets the end of the pod's pause to this long from now. */
    public void pause(String podUid, Duration time) {
        long now = System.nanoTime();
        endNanos.values().removeIf(end -> now - end > MEMORY.toNanos());
        endNanos.put(podUid, now + time.plus(RECOVERY).toNanos());
    }

    public boolean wasPausedSince(String podUid, long nanos) {
        Long end = endNanos.get(podUid);
        return end != null && end - nanos > 0;
    }
}
