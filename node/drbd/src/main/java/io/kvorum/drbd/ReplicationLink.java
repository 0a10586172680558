package io.kvorum.drbd;

import io.kvorum.model.Sha256;
import io.kvorum.network.kernel.KernelSocket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** The connection between two copies. It is configured through netlink, because drbdsetup takes the secret only as a process argument. */
record ReplicationLink(InetAddress local, InetAddress remote, int port, String secret) {
    private static final int NETLINK_GENERIC = 16;
    private static final int NLMSG_ERROR = 2;
    private static final int HEADER_BYTES = 20;
    private static final int CONTROLLER = 16;
    private static final int GET_FAMILY = 3;
    private static final int FAMILY_ID = 1;
    private static final int FAMILY_NAME = 2;
    private static final int NESTED = 0x8000;
    private static final int CONNECT = 10;
    private static final int NO_ERROR = 101;
    private static final int LAST_STATE_SUCCESS = 4;
    private static final short AF_INET = 2;
    private static final short AF_INET6 = 10;

    /** The attribute numbers of DRBD's netlink family. */
    private enum Field {
        CONTEXT(2 | NESTED),
        RESOURCE(2),
        LOCAL_ADDRESS(3),
        REMOTE_ADDRESS(4),
        OPTIONS(5 | NESTED),
        SECRET(1),
        HMAC_ALGORITHM(2),
        VERIFY_ALGORITHM(4),
        CHECKSUM_ALGORITHM(5),
        PROTOCOL(6),
        CONNECT_SECONDS(7),
        PING_SECONDS(9),
        PING_TIMEOUT_TENTHS(10),
        DISCARD_MY_DATA(25),
        CHECKSUMS_AFTER_CRASH_ONLY(33);

        private final int number;

        Field(int number) {
            this.number = number;
        }

        byte[] of(byte[]... parts) {
            return attribute(number, join(parts));
        }

        byte[] of(String value) {
            return of(text(value));
        }

        byte[] of(int value) {
            return of(buffer(4).putInt(value).array());
        }

        byte[] of(boolean value) {
            return of(new byte[] {(byte) (value ? 1 : 0)});
        }
    }

    /** @param discardsData true to let the peer win if both copies have changed */
    void connect(String resource, boolean discardsData) throws IOException {
        int protocolC = 3;
        byte[] request = join(
                buffer(8).putInt(-1).array(),
                Field.CONTEXT.of(
                        Field.RESOURCE.of(resource),
                        Field.LOCAL_ADDRESS.of(socketAddress(local)),
                        Field.REMOTE_ADDRESS.of(socketAddress(remote))),
                Field.OPTIONS.of(
                        Field.SECRET.of(secret),
                        Field.HMAC_ALGORITHM.of("sha256"),
                        Field.VERIFY_ALGORITHM.of("crc32c"),
                        Field.CHECKSUM_ALGORITHM.of("sha256"),
                        Field.CHECKSUMS_AFTER_CRASH_ONLY.of(true),
                        Field.PROTOCOL.of(protocolC),
                        Field.CONNECT_SECONDS.of(3),
                        Field.PING_SECONDS.of(1),
                        Field.PING_TIMEOUT_TENTHS.of(15),
                        Field.DISCARD_MY_DATA.of(discardsData)));
        try (KernelSocket socket = KernelSocket.forNetlink(NETLINK_GENERIC)) {
            int result = call(socket, family(socket), CONNECT, request).getInt(HEADER_BYTES + 4);
            if (result != NO_ERROR && (result < 1 || result > LAST_STATE_SUCCESS)) {
                throw new IOException(
                        "DRBD rejected the connection %s with error %d; see dmesg".formatted(this, result));
            }
        }
    }

    /** Returns three lines: both addresses as drbdsetup takes them, and a checksum of the secret. */
    String description() {
        return String.join("\n", argument(local), argument(remote), Sha256.hex(secret));
    }

    private String argument(InetAddress address) {
        return (address instanceof Inet4Address
                        ? "ipv4:" + address.getHostAddress()
                        : "ipv6:[" + address.getHostAddress() + "]")
                + ":" + port;
    }

    @Override
    public String toString() {
        return "from %s to %s on port %d".formatted(local.getHostAddress(), remote.getHostAddress(), port);
    }

    private static int family(KernelSocket socket) throws IOException {
        ByteBuffer response = call(socket, CONTROLLER, GET_FAMILY, attribute(FAMILY_NAME, text("drbd")));
        for (int at = HEADER_BYTES; at < response.limit(); at += padded(response.getShort(at))) {
            if (response.getShort(at + 2) == FAMILY_ID) {
                return response.getShort(at + 4);
            }
        }
        throw new IOException("the kernel did not return DRBD's netlink family");
    }

    private static ByteBuffer call(KernelSocket socket, int family, int command, byte[] body) throws IOException {
        short requestFlag = 1;
        byte version = 1;
        int length = HEADER_BYTES + body.length;
        socket.send(
                buffer(length)
                        .putInt(length)
                        .putShort((short) family)
                        .putShort(requestFlag)
                        .putLong(0)
                        .put((byte) command)
                        .put(version)
                        .put(HEADER_BYTES, body)
                        .array(),
                "configuring DRBD");
        ByteBuffer response =
                ByteBuffer.wrap(socket.receive("configuring DRBD")).order(ByteOrder.nativeOrder());
        if (response.getShort(4) == NLMSG_ERROR) {
            throw new IOException("a netlink request to DRBD failed with errno " + -response.getInt(16));
        }
        return response;
    }

    private byte[] socketAddress(InetAddress address) {
        boolean isIpv4 = address instanceof Inet4Address;
        return buffer(isIpv4 ? 16 : 28)
                .putShort(isIpv4 ? AF_INET : AF_INET6)
                .order(ByteOrder.BIG_ENDIAN)
                .putShort((short) port)
                .put(isIpv4 ? 4 : 8, address.getAddress())
                .array();
    }

    private static byte[] attribute(int type, byte[] value) {
        return buffer(padded(4 + value.length))
                .putShort((short) (4 + value.length))
                .putShort((short) type)
                .put(value)
                .array();
    }

    private static byte[] text(String value) {
        return (value + "\0").getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] join(byte[]... parts) {
        var joined = new ByteArrayOutputStream();
        Stream.of(parts).forEach(joined::writeBytes);
        return joined.toByteArray();
    }

    private static int padded(int length) {
        return (length + 3) & ~3;
    }

    private static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }
}
