package io.kvorum.network.virtualip;

import io.kvorum.model.linux.Libc;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** A non-blocking Linux socket of an address family that Java does not support. Not thread-safe. */
final class KernelSocket implements AutoCloseable {
    private static final int AF_NETLINK = 16;
    private static final int AF_PACKET = 17;
    private static final int SOCK_RAW = 3;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int LONGEST_ANSWER_BYTES = 8192;

    private final int descriptor;

    private KernelSocket(int family) {
        // Protocol 0 is NETLINK_ROUTE for netlink; for a packet socket it disables receiving.
        descriptor = (int)
                check(Libc.SOCKET.call(family, SOCK_RAW | SOCK_CLOEXEC, 0), "opening a socket of family " + family);
    }

    /** A NETLINK_ROUTE socket, for interface addresses. */
    static KernelSocket forAddresses() {
        return new KernelSocket(AF_NETLINK);
    }

    /** Sends whole Ethernet frames. */
    static KernelSocket forFrames() {
        return new KernelSocket(AF_PACKET);
    }

    /**
     * @param attempt describes the operation in error messages
     * @param to a {@code sockaddr}; empty for the kernel itself
     */
    void send(byte[] message, byte[] to, String attempt) {
        byte[] address = to.length == 0 ? null : to;
        check(Libc.SENDTO.call(descriptor, message, message.length, MSG_DONTWAIT, address, to.length), attempt);
    }

    /** Receives a response. Does not block, because netlink responds synchronously. */
    byte[] receive(String attempt) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(LONGEST_ANSWER_BYTES);
            long length = check(Libc.RECV.call(descriptor, bytes, bytes.byteSize(), MSG_DONTWAIT), attempt);
            return bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
        }
    }

    @Override
    public void close() {
        Libc.CLOSE.call(descriptor);
    }

    private static long check(Libc.Result result, String attempt) {
        if (result.failed()) {
            throw new KernelCallFailed(attempt, result.errno());
        }
        return result.value();
    }
}
