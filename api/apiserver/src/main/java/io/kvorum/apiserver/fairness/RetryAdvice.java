package io.kvorum.apiserver.fairness;

import java.util.concurrent.TimeUnit;

/**
 * Computes Retry-After for a priority level. It grows while the overload lasts, so that rejected clients do not all retry at once. Not
 * thread-safe.
 */
final class RetryAdvice {
    static final int MOST_SECONDS = 32;

    private int seconds = 1;
    private int refused;
    private long since;

    /**
     * Counts one more who is sent away. Those of one span, which is as long as the advice, are back in the next.
     *
     * @param seats that the level has: about as many requests as it answers in a second when they are slow
     * @param now by {@link System#nanoTime}
     * @return the advice, in seconds
     */
    int refuse(int seats, long now) {
        long spans = (now - since) / TimeUnit.SECONDS.toNanos(seconds);
        if (spans != 0) {
            boolean isCrowded = spans == 1 && refused > (long) seats * seconds;
            seconds = isCrowded ? Math.min(MOST_SECONDS, seconds * 2) : Math.max(1, seconds >> Math.clamp(spans, 1, 5));
            refused = 0;
            since = now;
        }
        refused++;
        return seconds;
    }
}
