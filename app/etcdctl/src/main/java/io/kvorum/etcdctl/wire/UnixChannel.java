package io.kvorum.etcdctl.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** The equivalent of {@link UnaryChannel} for a gRPC server on a Unix socket. */
public final class UnixChannel extends Channel implements AutoCloseable {
    private static final String AUTHORITY = "localhost";
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final UnaryConnection connection;
    private final UnaryChannel channel;
    private final Channel others;

    private UnixChannel(UnaryConnection connection, Channel others) {
        this.connection = connection;
        this.others = others;
        this.channel = new UnaryChannel(connection, false, AUTHORITY, () -> others);
    }

    /**
     * Connects to the socket.
     *
     * @param others handles streaming and concurrent calls, and all calls after a server restart
     */
    public static UnixChannel open(Path socket, Channel others) throws IOException {
        return new UnixChannel(new UnaryConnection(new UnixSocket(socket)), others);
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return connection.isAlive(System.nanoTime() + TIMEOUT_NANOS)
                ? channel.newCall(method, options)
                : others.newCall(method, options);
    }

    @Override
    public String authority() {
        return AUTHORITY;
    }

    @Override
    public void close() {
        connection.close();
    }
}
