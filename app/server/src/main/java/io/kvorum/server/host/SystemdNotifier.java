package io.kvorum.server.host;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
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
    private static final Linker LINKER = Linker.nativeLinker();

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
        } catch (Throwable e) {
            LOG.atWarn().setCause(e).addKeyValue("socket", socket).log("failed to notify the service manager");
        }
    }

    private static void send(String socket, String message) throws Throwable {
        byte[] path = socket.getBytes(StandardCharsets.UTF_8);
        if (path.length > MAX_PATH_BYTES) {
            throw new IllegalArgumentException("NOTIFY_SOCKET is too long for a socket address: " + socket);
        }
        if (path[0] == '@') {
            path[0] = 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(PATH_OFFSET + path.length);
            address.set(ValueLayout.JAVA_SHORT_UNALIGNED, 0, (short) AF_UNIX);
            MemorySegment.copy(path, 0, address, ValueLayout.JAVA_BYTE, PATH_OFFSET, path.length);
            byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
            MemorySegment content = arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
            int descriptor = (int) function(
                            "socket",
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT))
                    .invokeExact(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
            if (descriptor < 0) {
                throw new IllegalStateException("cannot create a socket");
            }
            try {
                long sent = (long) function(
                                "sendto",
                                FunctionDescriptor.of(
                                        ValueLayout.JAVA_LONG,
                                        ValueLayout.JAVA_INT,
                                        ValueLayout.ADDRESS,
                                        ValueLayout.JAVA_LONG,
                                        ValueLayout.JAVA_INT,
                                        ValueLayout.ADDRESS,
                                        ValueLayout.JAVA_INT))
                        .invokeExact(descriptor, content, (long) bytes.length, 0, address, (int) address.byteSize());
                if (sent != bytes.length) {
                    throw new IllegalStateException("cannot send to the socket");
                }
            } finally {
                int _ = (int) function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
                        .invokeExact(descriptor);
            }
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor type) {
        SymbolLookup libc = LINKER.defaultLookup();
        return LINKER.downcallHandle(libc.findOrThrow(name), type);
    }
}
