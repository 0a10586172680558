package io.kvorum.http.websocket;

import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The server side of a WebSocket. One thread receives; any thread may send. */
public final class WebSocket implements AutoCloseable {
    /** The status code of a normal closure. */
    public static final int NORMAL = 1000;

    private static final int BUFFER_BYTES = 16 << 10;
    private static final int FRAGMENT_BYTES = 32 << 10;

    private final Exchange.Duplex wire;
    private final DataInputStream in;
    /** Each frame is written in one call, so that frames of different threads do not interleave. */
    private final BufferedOutputStream out;

    private final AtomicBoolean hasSentClose = new AtomicBoolean();
    private Frame.@Nullable Incoming incoming;

    private WebSocket(Exchange.Duplex wire) {
        this.wire = wire;
        this.in = new DataInputStream(new BufferedInputStream(wire.input(), BUFFER_BYTES));
        this.out = new BufferedOutputStream(wire.output(), BUFFER_BYTES);
    }

    /** Returns true if the client requests an upgrade to WebSocket. */
    public static boolean isAskedFor(Headers request) {
        return request.first("Upgrade").filter("websocket"::equalsIgnoreCase).isPresent();
    }

    /** Returns the subprotocols that the client offers, most preferred first. */
    public static List<String> offered(Headers request) {
        return request.all("Sec-WebSocket-Protocol").stream()
                .flatMap(value -> Arrays.stream(value.split(",")))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Returns the error in a WebSocket handshake; empty if it can be accepted. */
    public static Optional<String> fault(Headers request) {
        if (request.first("Sec-WebSocket-Key").filter(key -> !key.isBlank()).isEmpty()) {
            return Optional.of("the header Sec-WebSocket-Key is missing");
        }
        String version = request.first("Sec-WebSocket-Version").orElse("");
        return version.equals("13")
                ? Optional.empty()
                : Optional.of("Sec-WebSocket-Version must be 13, not \"%s\"".formatted(version));
    }

    /** Accepts a valid handshake with the selected subprotocol, or null for none. */
    public static WebSocket accept(Exchange exchange, @Nullable String protocol) throws IOException {
        return new WebSocket(upgrade(exchange, protocol));
    }

    /** Like {@link #accept}, for callers that read and write frames themselves. */
    public static Exchange.Duplex upgrade(Exchange exchange, @Nullable String protocol) throws IOException {
        String key = exchange.requestHeaders().first("Sec-WebSocket-Key").orElseThrow();
        Headers answer = exchange.responseHeaders();
        answer.set("Upgrade", "websocket");
        answer.set("Connection", "Upgrade");
        answer.set("Sec-WebSocket-Accept", WebSocketKey.accept(key));
        if (protocol != null) {
            answer.set("Sec-WebSocket-Protocol", protocol);
        }
        return exchange.upgrade();
    }

    /** Buffers a frame, which is sent no later than the next {@link #flush}. */
    public void send(Frame frame) throws IOException {
        out.write(frame.encode(null));
    }

    public void flush() throws IOException {
        out.flush();
    }

    /**
     * Returns the next fragment of a message, responding to pings meanwhile. A message may have any size; all its fragments but the first are continuations.
     *
     * @return null once the client has sent a close frame or disconnected
     */
    public @Nullable Frame receive() throws IOException {

        while (true) {
            Frame frame;
            try {
                if (incoming == null || !incoming.hasMore()) {
                    incoming = new Frame.Incoming(in);
                }
                frame = incoming.next(FRAGMENT_BYTES);
            } catch (EOFException _) {
                return null;
            }
            switch (frame.kind()) {
                case Frame.CLOSE -> {
                    return null;
                }
                case Frame.PING -> {
                    send(new Frame(Frame.PONG, true, frame.payload()));
                    flush();
                }
                case Frame.TEXT, Frame.BINARY, Frame.CONTINUATION -> {
                    return frame;
                }
                default -> {
                    // Ignore pongs and reserved opcodes.
                }
            }
        }
    }

    /** Sends a close frame with this status code; the client responds with its own. */
    public void sayGoodbye(int reason) throws IOException {
        if (hasSentClose.compareAndSet(false, true)) {
            send(new Frame(
                    Frame.CLOSE,
                    true,
                    ByteBuffer.allocate(Short.BYTES).putShort((short) reason).array()));
            flush();
        }
    }

    /** Sends a close frame unless one was sent, and closes the connection. */
    @Override
    public void close() {
        try (wire) {
            sayGoodbye(NORMAL);
        } catch (IOException _) {
            // The client has already disconnected.
        }
    }
}
