package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps the protobuf messages of cached objects for a while, so that all readers of a revision share one. It uses only the part of the
 * budget that the values leave. When that is full, it keeps no further message, because a long list would otherwise displace its own
 * first items. Thread-safe.
 */
final class ProtobufCache {
    private static final Duration LIFETIME = Duration.ofMinutes(2);

    private record Kept(CachedObject entry, int bytes, long expiresNanos) {}

    private final LongSupplier limitBytes;
    private final LongSupplier nanoTime;
    private final Deque<Kept> oldestFirst = new ArrayDeque<>();
    private long bytes;

    ProtobufCache(LongSupplier limitBytes, LongSupplier nanoTime) {
        this.limitBytes = limitBytes;
        this.nanoTime = nanoTime;
    }

    Bytes find(CachedObject entry, Supplier<Bytes> encoder) {
        Bytes message = entry.protobuf();
        if (message == null) {
            message = encoder.get();
            keep(entry, message, limitBytes.getAsLong());
        }
        return message;
    }

    private synchronized void keep(CachedObject entry, Bytes message, long limit) {
        int size = message.length() + HeapEstimate.INDEX_BYTES;
        if (entry.protobuf() == null && bytes + size <= limit) {
            entry.setProtobuf(message);
            oldestFirst.add(new Kept(entry, size, nanoTime.getAsLong() + LIFETIME.toNanos()));
            bytes += size;
        }
    }

    /** Drops the expired messages, and the oldest ones while the limit is exceeded. */
    synchronized void trim() {
        long limit = limitBytes.getAsLong();
        long now = nanoTime.getAsLong();
        while (!oldestFirst.isEmpty()
                && (bytes > limit || now - oldestFirst.getFirst().expiresNanos() >= 0)) {
            Kept oldest = oldestFirst.removeFirst();
            oldest.entry().setProtobuf(null);
            bytes -= oldest.bytes();
        }
    }
}
