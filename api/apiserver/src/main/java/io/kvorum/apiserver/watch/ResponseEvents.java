package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.http.Exchange;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.WatchEvent;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Sends events in a streaming HTTP response. */
final class ResponseEvents implements EventStream {
    private final EventWriter writer;
    private final OutputStream out;

    /** The response headers are sent with the first flush. */
    ResponseEvents(Exchange exchange, EventWriter writer) throws IOException {
        this.writer = writer;
        exchange.responseHeaders().set("Content-Type", writer.contentType());
        exchange.responseHeaders().set("Cache-Control", "no-cache, private");
        this.out = new BufferedOutputStream(exchange.respond(200)); // the buffer grows on demand
    }

    @Override
    public void event(WatchEvent event) throws IOException {
        writer.event(event, out);
    }

    @Override
    public void bookmark(Revision at, boolean endsInitial) throws IOException {
        writer.bookmark(at, endsInitial, out);
    }

    @Override
    public void error(ApiStatus status) throws IOException {
        writer.error(status, out);
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
