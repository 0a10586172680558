package io.kvorum.status.doctor.probe;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A raw socket that sends unfragmented ICMP echo requests to one IPv4 address. Java has no API for that. Used by one thread. */
final class EchoSocket implements AutoCloseable {
    private static final int AF_INET = 2;
    private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;
    private static final int IPPROTO_ICMP = 1;
    private static final int IP_MTU_DISCOVER = 10;
    /** Forbids fragmentation, and ignores the path MTU that the kernel has learned. */
    private static final int IP_PMTUDISC_PROBE = 3;

    private static final int IP_HEADER_BYTES = 20;
    private static final int ICMP_HEADER_BYTES = 8;
    private static final byte ECHO_REQUEST = 8;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final int descriptor;
    private final short identifier = (short) ProcessHandle.current().pid();

    private EchoSocket(int descriptor) {
        this.descriptor = descriptor;
    }

    static EchoSocket connect(Inet4Address peer) throws IOException {
        int descriptor = (int) Libc.SOCKET
                .call(AF_INET, SOCK_RAW_NONBLOCK_CLOEXEC, IPPROTO_ICMP)
                .value();
        if (descriptor < 0) {
            throw new IOException("cannot open an ICMP socket; run this as root");
        }
        var socket = new EchoSocket(descriptor);
        byte[] address = ByteBuffer.allocate(16)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_INET)
                .putShort((short) 0)
                .put(peer.getAddress())
                .array();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment probe = arena.allocateFrom(JAVA_INT, IP_PMTUDISC_PROBE);
            if (Libc.SETSOCKOPT.call(descriptor, 0, IP_MTU_DISCOVER, probe, 4).failed()
                    || Libc.CONNECT.call(descriptor, address, address.length).failed()) {
                socket.close();
                throw new IOException("no route to " + peer.getHostAddress());
            }
        }
        return socket;
    }

    /** Returns true if an IP packet of this size is answered in time. The size is also the sequence number. */
    boolean isAnswered(int packetBytes, Duration limit) {
        byte[] request = request(packetBytes);
        try (Arena arena = Arena.ofConfined()) {
            Libc.WRITE.call(descriptor, request, request.length);
            MemorySegment reply = arena.allocate(128);
            long end = System.nanoTime() + limit.toNanos();
            while (!Thread.currentThread().isInterrupted()) {
                boolean isOver = System.nanoTime() - end > 0;
                long length =
                        Libc.READ.call(descriptor, reply, reply.byteSize()).value();
                if (length >= IP_HEADER_BYTES + ICMP_HEADER_BYTES && isReply(reply.asByteBuffer(), packetBytes)) {
                    return true;
                }
                if (isOver) {
                    return false;
                }
                if (length < 0) {
                    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                }
            }
            return false;
        }
    }

    private byte[] request(int packetBytes) {
        int sum = (ECHO_REQUEST << 8) + Short.toUnsignedInt(identifier) + packetBytes;
        while (sum > 0xffff) {
            sum = (sum & 0xffff) + (sum >> 16);
        }
        return ByteBuffer.allocate(packetBytes - IP_HEADER_BYTES)
                .put(ECHO_REQUEST)
                .put((byte) 0)
                .putShort((short) ~sum)
                .putShort(identifier)
                .putShort((short) packetBytes)
                .array();
    }

    private boolean isReply(ByteBuffer packet, int packetBytes) {
        int icmp = (packet.get(0) & 0xf) * 4;
        return packet.get(icmp) == 0
                && packet.getShort(icmp + 4) == identifier
                && packet.getShort(icmp + 6) == (short) packetBytes;
    }

    @Override
    public void close() {
        Libc.CLOSE.call(descriptor);
    }
}
