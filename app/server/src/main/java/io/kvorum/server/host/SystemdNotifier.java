package io.kvorum.server.host;

import io.kvorum.model.linux.Libc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the service's state to systemd (sd_notify). Sends datagrams to the Unix socket in {@code NOTIFY_SOCKET} through native calls,
 * because Java has no API for that. Does nothing if the variable is unset. Thread-safe.
 */
public final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int PATH_OFFSET = 2;
    private static final int MAX_PATH_BYTES = 107;

    private final @Nullable String socket;

    /** @param socket the value of {@code NOTIFY_SOCKET}: a path, or an abstract name after @; null for none */
    public SystemdNotifier(@Nullable String socket) {
        this.socket = socket;
    }

    public static SystemdNotifier ofEnvironment() {
        return new SystemdNotifier(System.getenv("NOTIFY_SOCKET"));
    }

    /** Reports that startup is complete. */
    public void ready() {
        say("READY=1");
    }

    /** Reports that the service is stopping. */
    public void stopping() {
        say("STOPPING=1");
    }

    /** Requests this much more time to start or stop. */
    public void extendTimeout(Duration time) {
        say("EXTEND_TIMEOUT_USEC=" + time.toMillis() * 1000);
    }

    /** Sets the status line that {@code systemctl status} shows. */
    public void status(String line) {
        say("STATUS=" + line.replace('\n', ' '));
    }

    private void say(String message) {
        if (socket == null || socket.isEmpty()) {
            return;
        }
        try {
            send(socket, message);
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).addKeyValue("socket", socket).log("failed to notify the service manager");
        }
    }

    private static void send(String socket, String message) {
        byte[] path = socket.getBytes(StandardCharsets.UTF_8);
        if (path.length > MAX_PATH_BYTES) {
            throw new IllegalArgumentException("NOTIFY_SOCKET is too long for a socket address: " + socket);
        }
        if (path[0] == '@') {
            path[0] = 0;
        }
        byte[] address = ByteBuffer.allocate(PATH_OFFSET + path.length)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put(path)
                .array();
        byte[] content = message.getBytes(StandardCharsets.UTF_8);
        int descriptor = (int) Libc.SOCKET.call(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0).value();
        if (descriptor < 0) {
            throw new IllegalStateException("cannot create a socket");
        }
        try {
            Libc.Result sent = Libc.SENDTO.call(descriptor, content, content.length, 0, address, address.length);
            if (sent.value() != content.length) {
                throw new IllegalStateException("cannot send to the socket");
            }
        } finally {
            Libc.CLOSE.call(descriptor);
        }
    }
}
