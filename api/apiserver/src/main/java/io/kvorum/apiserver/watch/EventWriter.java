package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.WatchEvent;
import java.io.IOException;
import java.io.OutputStream;

/** The wire format of one watch's events. Not thread-safe. */
interface EventWriter {
    String contentType();

    /** The size of each event's length prefix, which a WebSocket omits. */
    int lengthBytes();

    void event(WatchEvent event, OutputStream out) throws IOException;

    /** @param endsInitial whether it marks the end of the initial events */
    void bookmark(Revision at, boolean endsInitial, OutputStream out) throws IOException;

    void error(ApiStatus status, OutputStream out) throws IOException;
}
