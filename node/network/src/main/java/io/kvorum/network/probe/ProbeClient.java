package io.kvorum.network.probe;

import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends single requests. Each has a new socket, because a firewall accepts the packets of a connection that it already knows. The
 * methods return the reason of a failure.
 */
record ProbeClient(Sockets sockets, Duration timeout) implements Requests {
    private static final int ATTEMPTS = 2;

    private interface Attempt {
        void run() throws IOException;
    }

    @Override
    public Optional<String> echo(InetSocketAddress address, int payloadBytes) {
        byte[] request = new byte[payloadBytes];
        request[0] = EchoServer.REQUEST;
        return attempt(() -> exchange(address, request));
    }

    @Override
    public Optional<String> resolve(InetSocketAddress server, byte[] query) {
        return attempt(() -> exchange(server, query));
    }

    @Override
    public Optional<String> connect(InetSocketAddress address) {
        return attempt(() -> open(sockets, address));
    }

    @Override
    public boolean isRefusedForHost(InetSocketAddress address) {
        try {
            open(Sockets.OF_HOST, address);
            return false;
        } catch (IOException failure) {
            return failure instanceof ConnectException;
        }
    }

    private void exchange(InetSocketAddress address, byte[] request) throws IOException {
        try (DatagramChannel channel = sockets.datagram()) {
            channel.connect(address).write(ByteBuffer.wrap(request));
            channel.socket().setSoTimeout((int) timeout.toMillis());
            channel.socket().receive(new DatagramPacket(new byte[1], 1));
        }
    }

    private void open(Sockets source, InetSocketAddress address) throws IOException {
        try (SocketChannel channel = source.stream()) {
            channel.socket().connect(address, (int) timeout.toMillis());
        }
    }

    private static Optional<String> attempt(Attempt attempt) {
        String reason = "";
        for (int i = 0; i < ATTEMPTS; i++) {
            try {
                attempt.run();
                return Optional.empty();
            } catch (SocketTimeoutException _) {
                reason = "no response";
            } catch (PortUnreachableException | ConnectException _) {
                reason = "rejected";
            } catch (IOException failure) {
                reason = String.valueOf(failure.getMessage());
            }
        }
        return Optional.of(reason);
    }
}
