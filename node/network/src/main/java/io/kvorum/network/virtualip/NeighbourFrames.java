package io.kvorum.network.virtualip;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** Builds the Ethernet frames that announce a moved address to all neighbours. Pure. */
final class NeighbourFrames {
    private static final byte[] EVERYBODY = {-1, -1, -1, -1, -1, -1};
    private static final byte[] ALL_IPV6_NODES = {0x33, 0x33, 0, 0, 0, 1};
    private static final byte[] ALL_IPV6_NODES_ADDRESS = {(byte) 0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    private static final short ARP = 0x0806;
    private static final short IPV6 = (short) 0x86dd;
    private static final short ARP_REQUEST = 1;
    private static final short ARP_REPLY = 2;
    private static final byte ICMPV6 = 58;
    private static final byte NEIGHBOUR_ADVERTISEMENT = (byte) 136;
    /** Overrides the neighbours' cache entries; the Solicited and Router flags stay off. */
    private static final int OVERRIDE = 0x20000000;

    private static final byte TARGET_HARDWARE_ADDRESS = 2;

    private NeighbourFrames() {}

    /** @param hardware the MAC address of the interface that now holds the IP address */
    static List<byte[]> of(InetAddress address, byte[] hardware) {
        // Some neighbours accept only requests (RFC 5227), and some only replies.
        return address.getAddress().length == 4
                ? List.of(arp(ARP_REQUEST, address, hardware), arp(ARP_REPLY, address, hardware))
                : List.of(advertisement(address, hardware));
    }

    /** Builds a gratuitous ARP frame, in which the sender and target addresses are the same. */
    private static byte[] arp(short operation, InetAddress address, byte[] hardware) {
        ByteBuffer frame = ByteBuffer.allocate(42);
        frame.put(EVERYBODY).put(hardware).putShort(ARP);
        frame.putShort((short) 1).putShort((short) 0x0800).put((byte) 6).put((byte) 4);
        frame.putShort(operation);
        frame.put(hardware).put(address.getAddress());
        frame.put(operation == ARP_REPLY ? hardware : new byte[6]).put(address.getAddress());
        return frame.array();
    }

    /** Builds an unsolicited neighbour advertisement (RFC 4861, 7.2.6). */
    private static byte[] advertisement(InetAddress address, byte[] hardware) {
        ByteBuffer body = ByteBuffer.allocate(32);
        body.put(NEIGHBOUR_ADVERTISEMENT).put((byte) 0).putShort((short) 0).putInt(OVERRIDE);
        body.put(address.getAddress());
        body.put(TARGET_HARDWARE_ADDRESS).put((byte) 1).put(hardware);
        body.putShort(2, checksum(address, body.array()));

        ByteBuffer frame = ByteBuffer.allocate(14 + 40 + body.capacity());
        frame.put(ALL_IPV6_NODES).put(hardware).putShort(IPV6);
        frame.putInt(0x60000000).putShort((short) body.capacity()).put(ICMPV6).put((byte) 255);
        frame.put(address.getAddress()).put(ALL_IPV6_NODES_ADDRESS);
        frame.put(body.array());
        return frame.array();
    }

    /** Computes the checksum over the body and the pseudo-header (RFC 8200, 8.1): source, destination, length and protocol. */
    private static short checksum(InetAddress source, byte[] body) {
        ByteBuffer all = ByteBuffer.allocate(40 + body.length);
        all.put(source.getAddress())
                .put(ALL_IPV6_NODES_ADDRESS)
                .putInt(body.length)
                .putInt(ICMPV6);
        all.put(body).flip();
        int sum = 0;
        while (all.hasRemaining()) {
            sum += Short.toUnsignedInt(all.getShort());
        }
        int folded = (sum >>> 16) + (sum & 0xffff);
        return (short) ~(folded + (folded >>> 16));
    }
}
