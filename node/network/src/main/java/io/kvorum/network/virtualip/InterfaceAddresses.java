package io.kvorum.network.virtualip;

import io.kvorum.network.kernel.KernelCallFailed;
import io.kvorum.network.kernel.KernelSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Adds and removes the addresses of one interface with netlink. Not thread-safe. */
final class InterfaceAddresses implements AutoCloseable {
    private static final short RTM_NEWADDR = 20;
    private static final short RTM_DELADDR = 21;
    private static final short NLMSG_ERROR = 2;
    private static final short REQUEST_AND_ANSWER = 0x1 | 0x4;
    private static final short CREATE_OR_REPLACE = 0x400 | 0x100;
    private static final short IFA_ADDRESS = 1;
    private static final short IFA_LOCAL = 2;
    private static final short IFA_CACHEINFO = 6;
    private static final byte AF_INET = 2;
    private static final byte AF_INET6 = 10;
    /** Skips duplicate address detection, during which an IPv6 address is unusable for a second. */
    private static final byte IFA_F_NODAD = 2;

    private static final int HEADER_BYTES = 16;
    private static final int EADDRNOTAVAIL = 99;

    private final KernelSocket socket = KernelSocket.forAddresses();

    /**
     * Adds the address to the interface, or extends its lifetime.
     *
     * @param lifetimeSeconds the time after which the kernel removes it
     */
    void lend(InetAddress address, int interfaceIndex, int lifetimeSeconds) {
        String attempt = "adding the address %s to an interface".formatted(address.getHostAddress());
        int errno = ask(message(RTM_NEWADDR, CREATE_OR_REPLACE, address, interfaceIndex, lifetimeSeconds), attempt);
        if (errno != 0) {
            throw new KernelCallFailed(attempt, errno);
        }
    }

    /** Removes the address, if it is there. */
    void remove(InetAddress address, int interfaceIndex) {
        String attempt = "removing the address %s from an interface".formatted(address.getHostAddress());
        int errno = ask(message(RTM_DELADDR, (short) 0, address, interfaceIndex, 0), attempt);
        if (errno != 0 && errno != EADDRNOTAVAIL) {
            throw new KernelCallFailed(attempt, errno);
        }
    }

    private int ask(byte[] message, String attempt) {
        socket.send(message, attempt);
        ByteBuffer answer = ByteBuffer.wrap(socket.receive(attempt)).order(ByteOrder.nativeOrder());
        if (answer.remaining() < HEADER_BYTES + Integer.BYTES || answer.getShort(4) != NLMSG_ERROR) {
            throw new IllegalStateException(attempt + ": unexpected response from the kernel");
        }
        return -answer.getInt(HEADER_BYTES);
    }

    /** See netlink(7) and rtnetlink(7): a header, the interface, and variable-length attributes. */
    private static byte[] message(
            short type, short flags, InetAddress address, int interfaceIndex, int lifetimeSeconds) {
        byte[] raw = address.getAddress();
        boolean isIpv4 = raw.length == 4;
        ByteBuffer message = ByteBuffer.allocate(128).order(ByteOrder.nativeOrder());
        message.putInt(0).putShort(type).putShort((short) (REQUEST_AND_ANSWER | flags));
        message.putInt(1).putInt(0);
        message.put(isIpv4 ? AF_INET : AF_INET6).put((byte) (raw.length * 8));
        message.put(isIpv4 ? 0 : IFA_F_NODAD).put((byte) 0).putInt(interfaceIndex);
        attribute(message, IFA_LOCAL, raw);
        attribute(message, IFA_ADDRESS, raw);
        if (lifetimeSeconds > 0) {
            // a deprecated IPv6 address is not chosen as the source of this node's outgoing connections
            ByteBuffer lifetimes = ByteBuffer.allocate(16).order(ByteOrder.nativeOrder());
            lifetimes.putInt(isIpv4 ? lifetimeSeconds : 0).putInt(lifetimeSeconds);
            attribute(message, IFA_CACHEINFO, lifetimes.array());
        }
        message.putInt(0, message.position());
        byte[] bytes = new byte[message.position()];
        message.get(0, bytes);
        return bytes;
    }

    private static void attribute(ByteBuffer message, short type, byte[] value) {
        message.putShort((short) (4 + value.length)).putShort(type).put(value);
    }

    @Override
    public void close() {
        socket.close();
    }
}
