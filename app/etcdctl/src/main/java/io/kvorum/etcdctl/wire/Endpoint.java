package io.kvorum.etcdctl.wire;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** An etcd endpoint. Unary calls use a lightweight connection; all others use a gRPC channel. */
final class Endpoint implements AutoCloseable {
    private static final String HTTP2 = "h2";

    private final ConnectionSettings settings;
    private final @Nullable TlsFiles tls;
    private final String host;
    private final int port;
    private @Nullable ManagedChannel channel;
    private @Nullable UnaryConnection connection;

    /** {@code tls} is set for a TLS endpoint. */
    Endpoint(String endpoint, ConnectionSettings settings, @Nullable TlsFiles tls) {
        this.settings = settings;
        this.tls = tls;
        String address = endpoint.replaceFirst("^[a-z]+://", "").replaceFirst("/.*$", "");
        int colon = address.lastIndexOf(':');
        boolean hasPort = colon >= 0 && address.indexOf(']', colon) < 0;
        this.host = hasPort ? address.substring(0, colon) : address;
        this.port = hasPort ? port(address.substring(colon + 1), endpoint) : 2379;
    }

    private static int port(String text, String endpoint) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new ConnectionException(
                    ConnectionException.Stage.FILES, "the port of the endpoint %s is not a number".formatted(endpoint));
        }
    }

    /** The regular gRPC channel, which connects on first use. */
    synchronized ManagedChannel channel() {
        if (channel == null) {
            ChannelCredentials credentials = tls == null ? InsecureChannelCredentials.create() : tls.credentials();
            // etcd's own client never pings more often than every ten seconds
            long pingSeconds = Math.max(10, settings.keepaliveTime().toSeconds());
            channel = Grpc.newChannelBuilder("dns:///" + authority(), credentials)
                    .keepAliveTime(pingSeconds, TimeUnit.SECONDS)
                    .keepAliveTimeout(settings.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .disableRetry()
                    .build();
        }
        return channel;
    }

    private String authority() {
        return host + ":" + port;
    }

    /** A channel whose unary calls bypass gRPC's transport; empty if it cannot connect in time. */
    Optional<UnaryChannel> quick(long end) {
        try {
            if (connection == null || !connection.isAlive(end)) {
                connection = open(end);
            }
            return Optional.of(new UnaryChannel(connection, tls != null, authority(), this::channel));
        } catch (IOException | GeneralSecurityException e) {
            return Optional.empty(); // the regular gRPC channel gets the same error, and reports it
        }
    }

    private UnaryConnection open(long end) throws IOException, GeneralSecurityException {
        UnaryConnection fresh = new UnaryConnection(connect(end));
        try {
            fresh.awaitServer(end);
            return fresh;
        } catch (IOException e) {
            fresh.close();
            throw e;
        }
    }

    private Socket connect(long end) throws IOException, GeneralSecurityException {
        IOException last = new IOException("no address of " + host);
        for (InetAddress address : InetAddress.getAllByName(host)) {
            // uses a SocketChannel, because its reads can be interrupted
            Socket socket = SocketChannel.open().socket();
            try {
                socket.connect(new InetSocketAddress(address, port), milliseconds(end));
                socket.setTcpNoDelay(true);
                return tls == null ? socket : secured(socket, tls, end);
            } catch (IOException e) {
                socket.close();
                last = e;
            }
        }
        throw last;
    }

    private Socket secured(Socket socket, TlsFiles files, long end) throws IOException, GeneralSecurityException {
        String name = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        SSLSocket secured = (SSLSocket) files.context().getSocketFactory().createSocket(socket, name, port, true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {HTTP2});
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.setSoTimeout(milliseconds(end));
        secured.startHandshake();
        if (!HTTP2.equals(secured.getApplicationProtocol())) {
            throw new IOException("the server does not support HTTP/2");
        }
        return secured;
    }

    private static int milliseconds(long end) throws IOException {
        long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        if (left <= 0) {
            throw new IOException("timed out before connecting");
        }
        return (int) Math.min(left, Integer.MAX_VALUE);
    }

    @Override
    public synchronized void close() {
        if (connection != null) {
            connection.close();
        }
        if (channel != null) {
            channel.shutdownNow();
        }
    }
}
