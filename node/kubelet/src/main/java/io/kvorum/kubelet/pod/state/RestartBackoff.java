package io.kvorum.kubelet.pod.state;

import java.time.Duration;
import java.time.Instant;

/** The restart back-off of an exited container: none, 10 s, 20 s, and so on up to 5 min. Pure. */
public final class RestartBackoff {
    public static final Duration FIRST = Duration.ofSeconds(10);
    static final Duration LONGEST = Duration.ofMinutes(5);
    /** The back-off resets after a container has run this long. */
    private static final Duration HEALTHY = Duration.ofMinutes(10);

    private RestartBackoff() {}

    /** The back-off after this exit. After a kubelet restart it is estimated from the attempt count. */
    static Duration before(ObservedContainer ended, ContainerRecord note) {
        boolean healthy = ended.startedAt().isAfter(Instant.EPOCH)
                && Duration.between(ended.startedAt(), ended.finishedAt()).compareTo(HEALTHY) >= 0;
        if (healthy || note.isReplaced(ended)) {
            return Duration.ZERO;
        }
        return note.backoff().orElseGet(() -> guess(ended.attempt()));
    }

    static Duration after(Duration used) {
        if (used.isZero()) {
            return FIRST;
        }
        Duration doubled = used.multipliedBy(2);
        return doubled.compareTo(LONGEST) > 0 ? LONGEST : doubled;
    }

    private static Duration guess(int attempt) {
        Duration wait = Duration.ZERO;
        for (int i = 0; i < Math.min(attempt, 10); i++) {
            wait = after(wait);
        }
        return wait;
    }
}
