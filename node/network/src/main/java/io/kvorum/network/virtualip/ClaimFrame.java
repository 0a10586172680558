package io.kvorum.network.virtualip;

import io.kvorum.network.virtualip.Claim.Role;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The Ethernet broadcast that carries a server's claims. docs/decisions/virtual-ip.md specifies the format.
 *
 * @param interfaces the server's interfaces; the first one sends the frame
 * @param writes the number of writes in the cluster's history
 */
record ClaimFrame(int clusterId, List<Mac> interfaces, List<Entry> entries, long writes) {
    /** The first local experimental EtherType of IEEE 802. */
    static final short ETHER_TYPE = (short) 0x88b5;

    static final int MAX_INTERFACES = 16;
    static final int MAX_ENTRIES = 50;
    private static final int MAX_BYTES = 1280;
    /** "KVIP" in ASCII. */
    private static final int MAGIC = 0x4b564950;

    private static final List<Role> ROLE_CODES = List.of(Role.STANDBY, Role.CANDIDATE, Role.HOLDER);

    /** The claim for one address. */
    record Entry(InetAddress address, Claim claim) {}

    byte[] encode() {
        ByteBuffer frame = ByteBuffer.allocate(MAX_BYTES);
        frame.put(Mac.BROADCAST.bytes()).put(interfaces.getFirst().bytes()).putShort(ETHER_TYPE);
        frame.putInt(MAGIC).putInt(clusterId).put((byte) interfaces.size());
        interfaces.forEach(mac -> frame.put(mac.bytes()));
        frame.put((byte) entries.size());
        for (Entry entry : entries) {
            byte[] address = entry.address().getAddress();
            frame.put((byte) address.length).put(address);
            frame.put((byte) ROLE_CODES.indexOf(entry.claim().role()))
                    .put((byte) entry.claim().priority());
        }
        frame.putLong(writes);
        return Arrays.copyOf(frame.array(), frame.position());
    }

    /** Returns empty for a malformed frame or one of another protocol. */
    static Optional<ClaimFrame> decode(byte[] bytes) {
        try {
            ByteBuffer frame = ByteBuffer.wrap(bytes).get(new byte[2 * Mac.BYTES]);
            if (frame.getShort() != ETHER_TYPE || frame.getInt() != MAGIC) {
                return Optional.empty();
            }
            int clusterId = frame.getInt();
            List<Mac> interfaces = new ArrayList<>();
            for (int left = unsignedByte(frame); left > 0; left--) {
                interfaces.add(Mac.read(frame));
            }
            List<Entry> entries = new ArrayList<>();
            for (int left = unsignedByte(frame); left > 0; left--) {
                byte[] address = new byte[unsignedByte(frame)];
                frame.get(address);
                var claim = new Claim(ROLE_CODES.get(unsignedByte(frame)), unsignedByte(frame));
                entries.add(new Entry(InetAddress.getByAddress(address), claim));
            }
            return interfaces.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            new ClaimFrame(clusterId, List.copyOf(interfaces), List.copyOf(entries), frame.getLong()));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    private static int unsignedByte(ByteBuffer frame) {
        return Byte.toUnsignedInt(frame.get());
    }
}
