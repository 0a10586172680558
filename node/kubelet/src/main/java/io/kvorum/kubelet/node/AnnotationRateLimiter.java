package io.kvorum.kubelet.node;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;

/**
 * Rate-limits updates of a Node's annotations: the first change is written immediately, further ones after a delay. Otherwise a process
 * that opens a port for each query would cause constant updates. Not thread-safe.
 */
final class AnnotationRateLimiter {
    private static final Duration PAUSE = Duration.ofSeconds(30);
    /**
     * The interval at which the annotations are computed. Listing all sockets takes milliseconds, which is too slow to do at every
     * health check.
     */
    private static final Duration LOOK = Duration.ofSeconds(10);

    private SortedMap<String, String> known = Collections.emptySortedMap();
    private Instant writtenAt = Instant.EPOCH;
    private Instant lookedAt = Instant.EPOCH;

    /** Records the annotations that the Node was registered with. */
    void registered(SortedMap<String, String> annotations) {
        known = annotations;
    }

    /** Returns true if the annotations are due to be computed again. The caller must then compute them. */
    boolean isLookDue(Instant now) {
        boolean isRecent =
                !now.isBefore(lookedAt) && now.isBefore(lookedAt.plus(LOOK)); // the clock may have been set back
        if (!isRecent) {
            lookedAt = now;
        }
        return !isRecent;
    }

    boolean areDue(SortedMap<String, String> annotations, Instant now) {
        return !annotations.equals(known) && !writtenAt.plus(PAUSE).isAfter(now);
    }

    void written(SortedMap<String, String> annotations, Instant now) {
        known = annotations;
        writtenAt = now;
    }
}
