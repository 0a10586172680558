package io.kvorum.apiserver.memory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Detects that the cluster's objects approach the heap limit. Thread-safe.
 *
 * <p>The estimate depends only on the stored objects. All servers reach it together, also those that do not run the controllers now,
 * and the data that it admits can be loaded again after a restart. The measured heap covers whatever the estimate misses.
 */
final class MemoryPressure {
    private static final double MAX_ESTIMATED_SHARE = 0.55;
    private static final double MAX_LIVE_SHARE = 0.8;
    private static final Duration BETWEEN_COLLECTIONS = Duration.ofSeconds(10);

    private final LongSupplier estimatedBytes;
    private final Heap heap;
    private final LongSupplier nanoTime;
    private final AtomicLong nextCollectionNanos;
    private volatile boolean isHeapFull;

    MemoryPressure(LongSupplier estimatedBytes, Heap heap, LongSupplier nanoTime) {
        this.estimatedBytes = estimatedBytes;
        this.heap = heap;
        this.nanoTime = nanoTime;
        this.nextCollectionNanos = new AtomicLong(nanoTime.getAsLong());
    }

    long estimatedBytes() {
        return estimatedBytes.getAsLong();
    }

    long estimateLimitBytes() {
        return (long) (heap.limitBytes() * MAX_ESTIMATED_SHARE);
    }

    boolean isHigh() {
        return estimatedBytes() > estimateLimitBytes() || isHeapFull();
    }

    /** Returns true if live objects fill the heap. Only a garbage collection distinguishes live objects from garbage. */
    private boolean isHeapFull() {
        long limit = (long) (heap.limitBytes() * MAX_LIVE_SHARE);
        if (heap.usedBytes() <= limit) {
            isHeapFull = false;
            return false;
        }
        long due = nextCollectionNanos.get();
        long now = nanoTime.getAsLong();
        if (now - due >= 0 && nextCollectionNanos.compareAndSet(due, now + BETWEEN_COLLECTIONS.toNanos())) {
            heap.collect();
            isHeapFull = heap.usedBytes() > limit;
        }
        return isHeapFull;
    }
}
