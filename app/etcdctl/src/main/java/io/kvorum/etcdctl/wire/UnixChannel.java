package io.kvorum.etcdctl.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A unix socket's gRPC server for commands that live for a moment, as {@link UnaryChannel}. */
public final class UnixChannel extends Channel implements AutoCloseable {
    private static final String AUTHORITY = "localhost";
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final UnaryConnection connection;
    private final UnaryChannel channel;
    private final Channel others;

    private UnixChannel(UnaryConnection connection, Channel others) {
        this.connection = connection;
        this.others = others;
        this.channel = new UnaryChannel(connection, false, AUTHORITY, () -> others);
    }

    /**
     * Connects to it.
     *
     * @param others takes streams, calls at the same time, and all once the server was restarted
     */
    public static UnixChannel open(Path socket, Channel others) throws IOException {
        return new UnixChannel(new UnaryConnection(new UnixSocket(socket)), others);
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return connection.isAlive(System.nanoTime() + PATIENCE_NANOS)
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
