package io.kvorum.membership;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Broadcasts on the network segment of an address. Stateless.
 *
 * @param own this host's address, and the port of the broadcasts
 */
public record Segment(InetSocketAddress own) {
    /** The prefix length from which a network is too small to have a broadcast address. */
    private static final int POINT_TO_POINT = 31;

    /** Returns empty if the host lacks the address, or its network has no broadcast. */
    public Optional<InetSocketAddress> destination() throws IOException {
        NetworkInterface link = NetworkInterface.getByInetAddress(own.getAddress());
        return link == null
                ? Optional.empty()
                : broadcast(link, own.getAddress()).map(address -> new InetSocketAddress(address, own.getPort()));
    }

    public DatagramSocket listen(InetSocketAddress destination) throws IOException {
        var socket = new DatagramSocket(null);
        try {
            socket.setReuseAddress(true);
            if (destination.getAddress().isMulticastAddress()) {
                socket.joinGroup(destination, NetworkInterface.getByInetAddress(own.getAddress()));
            }
            socket.bind(destination);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    public void send(byte[] bytes, InetSocketAddress destination) throws IOException {
        // A socket that is bound to a broadcast address can only receive.
        try (var sender = new DatagramSocket(new InetSocketAddress(own.getAddress(), 0))) {
            sender.setBroadcast(true);
            sender.send(new DatagramPacket(bytes, bytes.length, destination));
        }
    }

    private static Optional<InetAddress> broadcast(NetworkInterface link, InetAddress address) throws IOException {
        if (link.isLoopback()) {
            return Optional.empty();
        }
        if (IpNetwork.of(address).family() == IpFamily.IPV6) {
            // IPv6 has the group of all nodes instead.
            return link.supportsMulticast()
                    ? Optional.of(InetAddress.ofLiteral("ff02::1%" + link.getIndex()))
                    : Optional.empty();
        }
        for (InterfaceAddress each : link.getInterfaceAddresses()) {
            if (each.getAddress().equals(address) && each.getNetworkPrefixLength() < POINT_TO_POINT) {
                return broadcast(address.getAddress(), each.getNetworkPrefixLength());
            }
        }
        return Optional.empty();
    }

    /**
     * Computes the network's broadcast address, because an interface reports none unless one was set, and {@code ip addr add} sets none
     * by default.
     */
    static Optional<InetAddress> broadcast(byte[] address, int prefixLength) throws IOException {
        if (address.length != Integer.BYTES) {
            return Optional.empty(); // IPv6 has no broadcast
        }
        int host = -1 >>> prefixLength;
        int all = ByteBuffer.wrap(address).getInt() | host;
        return Optional.of(InetAddress.getByAddress(
                ByteBuffer.allocate(Integer.BYTES).putInt(all).array()));
    }
}
