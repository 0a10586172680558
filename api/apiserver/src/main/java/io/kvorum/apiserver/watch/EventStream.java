package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.WatchEvent;
import java.io.Closeable;
import java.io.IOException;

/** The transport of one watch's events. Events are sent at the latest by {@link #flush}. Not thread-safe. */
interface EventStream extends Closeable {
    void event(WatchEvent event) throws IOException;

    /** @param endsInitial whether it marks the end of the initial events */
    void bookmark(Revision at, boolean endsInitial) throws IOException;

    void error(ApiStatus status) throws IOException;

    void flush() throws IOException;
}
