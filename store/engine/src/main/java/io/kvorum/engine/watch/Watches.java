package io.kvorum.engine.watch;

import io.kvorum.store.WatchRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * A group of watches that one thread reads. Any thread may open and close watches.
 *
 * @param <T> the owner of a watch
 */
public interface Watches<T> extends AutoCloseable {
    /** @throws io.kvorum.store.StoreException.Compacted immediately if the start revision is compacted */
    OpenWatch open(WatchRequest request, T reader);

    /**
     * Waits for the next update from any of the watches, which may include one that was just closed.
     *
     * @return empty on timeout
     * @throws io.kvorum.store.StoreException.Stopped if the store stops or the group is closed
     */
    Optional<WatchUpdate<T>> next(Duration timeout) throws InterruptedException;

    /** Closes all watches and wakes the reader. */
    @Override
    void close();
}
