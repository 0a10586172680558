package io.kvorum.etcdctl.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.util.function.Supplier;

/**
 * An endpoint for commands that live for a moment: calls with one message each way go over a {@link UnaryConnection}, whose few
 * classes a JVM loads in no time; all others, and those made at the same time, go through gRPC's own channel.
 */
final class UnaryChannel extends Channel {
    private final UnaryConnection connection;
    private final boolean isSecure;
    private final String authority;
    private final Supplier<? extends Channel> others;

    UnaryChannel(UnaryConnection connection, boolean isSecure, String authority, Supplier<? extends Channel> others) {
        this.connection = connection;
        this.isSecure = isSecure;
        this.authority = authority;
        this.others = others;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return method.getType() == MethodDescriptor.MethodType.UNARY && connection.claim()
                ? new UnaryCall<>(connection, isSecure, authority, method, options)
                : others.get().newCall(method, options);
    }

    @Override
    public String authority() {
        return authority;
    }
}
