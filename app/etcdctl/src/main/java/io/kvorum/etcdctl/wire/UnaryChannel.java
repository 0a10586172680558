package io.kvorum.etcdctl.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.util.function.Supplier;

/**
 * A channel for short-lived commands. Unary calls use a {@link UnaryConnection}, whose few classes load quickly; streaming and
 * concurrent calls use a regular gRPC channel.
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
