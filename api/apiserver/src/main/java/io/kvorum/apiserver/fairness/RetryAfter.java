package io.kvorum.apiserver.fairness;

import java.util.concurrent.TimeUnit;

/**
 * Computes Retry-After for a priority level. It grows while the overload lasts, so that rejected clients do not all retry at once. Not
 * thread-safe.
 */
final class RetryAfter {
    static final int MAX_SECONDS = 32;

    private int seconds = 1;
    private int rejected;
    private long since;

    /**
     * Counts a rejected request. Clients that are rejected in one interval retry in the next; an interval is as long as the Retry-After.
     *
     * @param seats the seats of the priority level: roughly the number of slow requests that the level serves per second
     * @param now from {@link System#nanoTime}
     * @return Retry-After in seconds
     */
    int reject(int seats, long now) {
        long spans = (now - since) / TimeUnit.SECONDS.toNanos(seconds);
        if (spans != 0) {
            boolean isCrowded = spans == 1 && rejected > (long) seats * seconds;
            seconds = isCrowded ? Math.min(MAX_SECONDS, seconds * 2) : Math.max(1, seconds >> Math.clamp(spans, 1, 5));
            rejected = 0;
            since = now;
        }
        rejected++;
        return seconds;
    }
}
