package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.Frame;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends a container's log as the messages of a WebSocket. Stateless. */
final class WebSocketLog {
    private static final String BINARY = "binary.k8s.io";
    private static final String BASE64 = "base64.binary.k8s.io";
    private static final int MESSAGE_BYTES = 16 * 1024;

    private WebSocketLog() {}

    /** Returns at the end of the log. A client that disconnects closes {@code log}. */
    static void send(Exchange exchange, InputStream log) throws IOException {
        WebSocket.fault(exchange.requestHeaders()).ifPresent(fault -> {
            throw ApiException.badRequest(fault);
        });
        String protocol = negotiate(WebSocket.offered(exchange.requestHeaders()));
        try (WebSocket socket = WebSocket.accept(exchange, protocol)) {
            Threads.start("log-client", () -> closeWithClient(socket, log));
            byte[] buffer = new byte[MESSAGE_BYTES];
            // The first message is empty; clients take it as the sign that the stream is open.
            for (int count = 0; count >= 0; count = log.read(buffer)) {
                byte[] data = Arrays.copyOf(buffer, count);
                socket.send(
                        BASE64.equals(protocol)
                                ? new Frame(
                                        Frame.TEXT, true, Base64.getEncoder().encode(data))
                                : new Frame(Frame.BINARY, true, data));
                socket.flush();
            }
        }
    }

    private static @Nullable String negotiate(List<String> offered) {
        if (offered.isEmpty()) {
            return null;
        }
        return offered.stream()
                .filter(List.of(BINARY, BASE64)::contains)
                .findFirst()
                .orElseThrow(() -> new ApiException(new ApiStatus(
                        403,
                        "Forbidden",
                        "none of the WebSocket protocols %s is supported; use %s or %s"
                                .formatted(offered, BINARY, BASE64),
                        null)));
    }

    private static void closeWithClient(WebSocket socket, InputStream log) {
        try (log) {
            while (socket.receive() != null) {
                // The client sends no data; receiving replies to its pings.
            }
        } catch (IOException _) {
            // The connection is closed, which ends the log as well.
        }
    }
}
