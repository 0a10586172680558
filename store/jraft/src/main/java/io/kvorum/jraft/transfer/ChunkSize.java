package io.kvorum.jraft.transfer;

import java.time.Duration;

/**
 * Sizes the chunks of a download. Heartbeats queue behind a chunk at the slowest hop, so a chunk should not occupy the link for long.
 * Not thread-safe.
 */
final class ChunkSize {
    private static final int MIN_BYTES = 16 << 10;
    private static final int MAX_BYTES = 512 << 10;
    private static final long MAX_QUEUING_NANOS = Duration.ofMillis(120).toNanos();

    private int bytes = MIN_BYTES;
    /** Approximates the round-trip time. */
    private long fastestNanos = Long.MAX_VALUE;

    int bytes() {
        return bytes;
    }

    void record(long tookNanos) {
        fastestNanos = Math.min(fastestNanos, tookNanos);
        long queuing = tookNanos - fastestNanos;
        if (queuing > MAX_QUEUING_NANOS) {
            bytes = Math.max(MIN_BYTES, bytes / 2);
        } else if (queuing < MAX_QUEUING_NANOS / 3) {
            bytes = Math.min(MAX_BYTES, bytes * 2);
        }
    }
}
