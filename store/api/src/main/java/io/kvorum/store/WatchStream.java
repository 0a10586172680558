package io.kvorum.store;

import java.time.Duration;
import java.util.Optional;

/** A cursor into the store's history. One thread reads it, and any thread may close it. A slow reader does not delay others. */
public interface WatchStream extends AutoCloseable {
    /**
     * Waits for the next events.
     *
     * @return empty on timeout
     * @throws StoreException.Compacted if the reader fell behind compaction and must relist
     * @throws StoreException.Stopped if the store stops
     */
    Optional<WatchBatch> next(Duration timeout) throws InterruptedException;

    /**
     * Makes {@link #next} return soon, if necessary with an empty batch that reports progress to at least this replica's current
     * revision. Thread-safe.
     */
    default void requestProgress() {}

    @Override
    void close();
}
