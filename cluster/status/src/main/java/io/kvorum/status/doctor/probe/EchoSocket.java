package io.kvorum.status.doctor.probe;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A raw socket that sends unfragmented ICMP echo requests to one address. Java has no API for that. Used by one thread. */
final class EchoSocket implements AutoCloseable {
    /** The constants of an IP family. */
    private record Protocol(
            int domain,
            int icmp,
            int optionLevel,
            int mtuDiscoverOption,
            int headerBytes,
            int echoRequest,
            int echoReply) {}

    private static final Protocol IPV4 = new Protocol(2, 1, 0, 10, 20, 8, 0);
    private static final Protocol IPV6 = new Protocol(10, 58, 41, 23, 40, 128, 129);
    private static final int IPV6_DONTFRAG = 62;
    private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;

    /** Forbids fragmentation, and ignores the path MTU that the kernel has learned. */
    private static final int IP_PMTUDISC_PROBE = 3;

    private static final int ICMP_HEADER_BYTES = 8;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final int descriptor;
    private final Protocol protocol;

    /** Differs between open sockets, because a socket receives the replies of all hosts until it is connected. */
    private final short identifier;

    private EchoSocket(int descriptor, Protocol protocol) {
        this.protocol = protocol;
        this.descriptor = descriptor;
        this.identifier = (short) ((ProcessHandle.current().pid() << 8) + descriptor);
    }

    static EchoSocket connect(InetAddress peer) throws IOException {
        IpFamily family = IpNetwork.of(peer).family();
        Protocol protocol = family.select(IPV4, IPV6);
        int descriptor = (int) Libc.SOCKET
                .call(protocol.domain(), SOCK_RAW_NONBLOCK_CLOEXEC, protocol.icmp())
                .value();
        if (descriptor < 0) {
            throw new IOException("cannot open an ICMP socket; run this as root");
        }
        var socket = new EchoSocket(descriptor, protocol);
        byte[] address = ByteBuffer.allocate(28)
                .order(ByteOrder.nativeOrder())
                .putShort((short) protocol.domain())
                .put(family.select(4, 8), peer.getAddress())
                .array();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment probe = arena.allocateFrom(JAVA_INT, IP_PMTUDISC_PROBE);
            if (family == IpFamily.IPV6) {
                Libc.SETSOCKOPT.call(
                        descriptor, protocol.optionLevel(), IPV6_DONTFRAG, arena.allocateFrom(JAVA_INT, 1), 4);
            }
            if (Libc.SETSOCKOPT
                            .call(descriptor, protocol.optionLevel(), protocol.mtuDiscoverOption(), probe, 4)
                            .failed()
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
        Libc.WRITE.call(descriptor, request, request.length);
        return awaitReply(packetBytes, limit);
    }

    boolean awaitReply(int packetBytes, Duration limit) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment reply = arena.allocate(128);
            long end = System.nanoTime() + limit.toNanos();
            while (!Thread.currentThread().isInterrupted()) {
                boolean isOver = System.nanoTime() - end > 0;
                long length =
                        Libc.READ.call(descriptor, reply, reply.byteSize()).value();
                if (length >= ICMP_HEADER_BYTES && isReply(reply.asByteBuffer(), packetBytes)) {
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
        int sum = (protocol.echoRequest() << 8) + Short.toUnsignedInt(identifier) + packetBytes;
        while (sum > 0xffff) {
            sum = (sum & 0xffff) + (sum >> 16);
        }
        return ByteBuffer.allocate(packetBytes - protocol.headerBytes())
                .put((byte) protocol.echoRequest())
                .put((byte) 0)
                .putShort((short) ~sum)
                .putShort(identifier)
                .putShort((short) packetBytes)
                .array();
    }

    private boolean isReply(ByteBuffer packet, int packetBytes) {
        int icmp = protocol.equals(IPV4) ? (packet.get(0) & 0xf) * 4 : 0; // An IPv6 socket omits the IP header.

        return packet.get(icmp) == (byte) protocol.echoReply()
                && packet.getShort(icmp + 4) == identifier
                && packet.getShort(icmp + 6) == (short) packetBytes;
    }

    @Override
    public void close() {
        Libc.CLOSE.call(descriptor);
    }
}
