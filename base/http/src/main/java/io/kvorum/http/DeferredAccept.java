package io.kvorum.http;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.kvorum.model.linux.Libc;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets {@code TCP_DEFER_ACCEPT}, which Java does not offer; see tcp(7). Stateless. */
final class DeferredAccept {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredAccept.class);
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_DEFER_ACCEPT = 9;
    private static final int SECONDS = 1;
    private static final int ADDRESS_BYTES = 128;

    private DeferredAccept() {}

    /** Applies to this process's sockets on the listener's port, because Java does not reveal a channel's file descriptor. */
    static void enable(InetSocketAddress listener) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment seconds = arena.allocateFrom(JAVA_INT, SECONDS);
            for (String name : Objects.requireNonNullElse(new File("/proc/self/fd").list(), new String[0])) {
                int descriptor = Integer.parseInt(name);
                if (localPort(descriptor) == listener.getPort()) {
                    Libc.SETSOCKOPT.call(descriptor, IPPROTO_TCP, TCP_DEFER_ACCEPT, seconds, Integer.BYTES);
                }
            }
        } catch (RuntimeException e) {
            LOG.atDebug().setCause(e).log("failed to defer accepting connections");
        }
    }

    /** Returns -1 if the descriptor is not an IP socket. */
    private static int localPort(int descriptor) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(ADDRESS_BYTES, Long.BYTES);
            Libc.GETSOCKNAME.call(descriptor, address, arena.allocateFrom(JAVA_INT, ADDRESS_BYTES));
            int family = address.get(JAVA_BYTE, 0); // amd64 and arm64 are little-endian
            return family == AF_INET || family == AF_INET6
                    ? Short.toUnsignedInt(address.asByteBuffer().getShort(2))
                    : -1;
        }
    }
}
