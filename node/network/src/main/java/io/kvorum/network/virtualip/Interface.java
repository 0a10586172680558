package io.kvorum.network.virtualip;

import io.kvorum.network.NetworkUpdateFailed;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The network interface that has a node's address.
 *
 * @param hardware its MAC address in hexadecimal; empty if the link has no neighbours
 */
record Interface(String name, int index, String hardware) {
    private static final int MAC_BYTES = 6;
    private static final short AF_PACKET = 17;

    /** @throws NetworkUpdateFailed when no interface has the address now */
    static Interface with(InetAddress nodeAddress) {
        try {
            NetworkInterface found = NetworkInterface.getByInetAddress(nodeAddress);
            if (found == null) {
                throw new NetworkUpdateFailed(
                        "no interface has the node's address " + nodeAddress.getHostAddress() + " at the moment");
            }
            return new Interface(
                    found.getName(),
                    found.getIndex(),
                    Optional.ofNullable(found.getHardwareAddress())
                            .filter(address -> address.length == MAC_BYTES)
                            .map(HexFormat.of()::formatHex)
                            .orElse(""));
        } catch (SocketException e) {
            throw new NetworkUpdateFailed("failed to list the network interfaces", e);
        }
    }

    /** Returns the interface's {@code sockaddr_ll}; see packet(7). */
    byte[] asDestination() {
        ByteBuffer address = ByteBuffer.allocate(20).order(ByteOrder.nativeOrder());
        address.putShort(AF_PACKET).putShort((short) 0).putInt(index);
        return address.array();
    }
}
