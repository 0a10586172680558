package io.kvorum.engine.watch;

import io.kvorum.store.WatchStream;

/** One of the watches of a {@link WatchGroup}. Thread-safe. */
public interface OpenWatch extends AutoCloseable {
    /** See {@link WatchStream#requestProgress()}. */
    void requestProgress();

    @Override
    void close();
}
