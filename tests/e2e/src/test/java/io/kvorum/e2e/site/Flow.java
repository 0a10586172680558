package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.model.linux.Libc;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Repeats one exchange five times a second, from outside the cluster or from a pod's network namespace. Thread-safe. */
final class Flow implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofMillis(200);
    private static final int TIMEOUT_MILLIS = 5000;
    private static final int CLONE_NEWNET = 0x40000000;
    private static final String UPGRADE =
            "GET / HTTP/1.1\r\nHost: echo.example\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n";

    enum Kind {
        /** Only connects. */
        API,
        NEW_TCP,
        NEW_WEBSOCKET,
        OPEN_TCP,
        OPEN_WEBSOCKET,
        UDP
    }

    /** One exchange or lookup; the error is empty after a success. */
    record Attempt(Instant start, String error) {
        boolean hasFailed() {
            return !error.isEmpty();
        }
    }

    private final Kind kind;
    private final InetSocketAddress target;
    private final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean isOpen = true;
    private Socket connection;
    private DatagramSocket datagrams;

    Flow(Kind kind, InetSocketAddress target, Optional<Path> namespace) {
        this.kind = kind;
        this.target = target;
        this.thread = Thread.ofPlatform().daemon().start(() -> {
            namespace.ifPresent(Flow::enter);
            while (isOpen) {
                attempt();
                Site.pause(PERIOD);
            }
            disconnect();
        });
    }

    private static void enter(Path namespace) {
        int descriptor = (int) Libc.OPEN.call(namespace.toString(), 0).value();
        assertThat(Libc.SETNS.call(descriptor, CLONE_NEWNET).errno()).isZero();
        Libc.CLOSE.call(descriptor);
    }

    private void attempt() {
        Instant start = InstantSource.system().instant();
        try {
            if (kind == Kind.UDP) {
                exchangeDatagram();
            } else {
                exchange();
            }
            attempts.add(new Attempt(start, ""));
        } catch (IOException e) {
            attempts.add(new Attempt(start, e.toString()));
            disconnect();
        }
    }

    private void exchangeDatagram() throws IOException {
        if (datagrams == null) {
            datagrams = new DatagramSocket();
            datagrams.setSoTimeout(TIMEOUT_MILLIS);
        }
        datagrams.send(new DatagramPacket(new byte[1], 1, target));
        datagrams.receive(new DatagramPacket(new byte[1], 1));
    }

    private void exchange() throws IOException {
        if (connection == null) {
            connection = new Socket();
            connection.setSoTimeout(TIMEOUT_MILLIS);
            connection.connect(target, TIMEOUT_MILLIS);
            if (kind == Kind.NEW_WEBSOCKET || kind == Kind.OPEN_WEBSOCKET) {
                upgrade();
            }
        }
        if (kind != Kind.API) {
            connection.getOutputStream().write('x');
            if (read() != 'x') {
                throw new IOException("wrong echo");
            }
        }
        if (kind != Kind.OPEN_TCP && kind != Kind.OPEN_WEBSOCKET) {
            disconnect();
        }
    }

    private void upgrade() throws IOException {
        connection.getOutputStream().write(UPGRADE.getBytes(StandardCharsets.US_ASCII));
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append(read());
        }
        if (head.indexOf("HTTP/1.1 101") != 0) {
            throw new IOException(head.substring(0, head.indexOf("\r")));
        }
    }

    private char read() throws IOException {
        int value = connection.getInputStream().read();
        if (value < 0) {
            throw new EOFException("the connection was closed");
        }
        return (char) value;
    }

    private void disconnect() {
        try (var _ = connection;
                var _ = datagrams) {
            connection = null;
            datagrams = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isApi() {
        return kind == Kind.API;
    }

    List<Attempt> attempts() {
        return List.copyOf(attempts);
    }

    @Override
    public void close() {
        isOpen = false;
        Await.until("the end of a flow", Site.LIMIT, () -> !thread.isAlive());
    }
}
