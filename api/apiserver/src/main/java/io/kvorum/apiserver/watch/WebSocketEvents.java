package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.Frame;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.Revision;
import io.kvorum.model.task.Threads;
import io.kvorum.registry.cache.WatchEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Sends each event as a WebSocket message. A close from the client ends the watch. */
final class WebSocketEvents implements EventStream {
    private final EventWriter writer;
    private final WebSocket socket;
    private final Thread watch = Thread.currentThread();
    private boolean isOver;

    private WebSocketEvents(EventWriter writer, WebSocket socket) {
        this.writer = writer;
        this.socket = socket;
        Threads.start("watch-goodbye", this::awaitGoodbye);
    }

    static WebSocketEvents open(Exchange exchange, EventWriter writer) throws IOException {
        WebSocket.fault(exchange.requestHeaders()).ifPresent(fault -> {
            throw ApiException.badRequest(fault);
        });
        return new WebSocketEvents(writer, WebSocket.accept(exchange, null));
    }

    private void awaitGoodbye() {
        try {
            while (socket.receive() != null) {
                // Messages from the client are ignored.
            }
        } catch (IOException _) {
            // The client disconnected without a close frame.
        }
        synchronized (this) {
            if (!isOver) {
                watch.interrupt();
            }
        }
    }

    private interface Writing {
        void to(OutputStream out) throws IOException;
    }

    private void send(Writing writing) throws IOException {
        var message = new ByteArrayOutputStream();
        writing.to(message);
        byte[] bytes = message.toByteArray();
        int skipped = writer.lengthBytes();
        socket.send(
                skipped == 0
                        ? new Frame(Frame.TEXT, true, bytes)
                        : new Frame(Frame.BINARY, true, Arrays.copyOfRange(bytes, skipped, bytes.length)));
    }

    @Override
    public void event(WatchEvent event) throws IOException {
        send(out -> writer.event(event, out));
    }

    @Override
    public void bookmark(Revision at, boolean endsInitial) throws IOException {
        send(out -> writer.bookmark(at, endsInitial, out));
    }

    @Override
    public void error(ApiStatus status) throws IOException {
        send(out -> writer.error(status, out));
    }

    @Override
    public void flush() throws IOException {
        socket.flush();
    }

    /** Sends a close frame, and clears the interrupt that the client's close may have caused. */
    @Override
    public void close() {
        synchronized (this) {
            isOver = true;
        }
        var _ = Thread.interrupted();
        socket.close();
    }
}
