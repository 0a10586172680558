package io.kvorum.engine;

import io.kvorum.store.WatchRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * A group of watches that one thread reads. Any thread may open and close watches.
 *
 * @param <T> the owner of a watch
 */
public interface Watches<T> extends AutoCloseable {
    /** @throws io.kvorum.store.StoreException.Compacted at once when the start is compacted */
    OpenWatch open(WatchRequest request, T reader);

    /**
     * Waits for the next news of any of the watches. One that is closed meanwhile may still be named.
     *
     * @return empty when nothing happened in time
     * @throws io.kvorum.store.StoreException.Stopped when the store stops, or the watches are closed
     */
    Optional<WatchNews<T>> next(Duration patience) throws InterruptedException;

    /** Closes all of them, and wakes the reader. */
    @Override
    void close();
}
