package io.kvorum.apiserver.fairness;

import java.util.concurrent.TimeUnit;

/**
 * How long those whom a level sends away shall stay away: longer and longer while more come than it could answer, so that they
 * do not all return at once. Not thread-safe.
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
