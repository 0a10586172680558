package io.kvorum.externaletcd;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The connections to the etcd members. All requests use the same member until it fails, then the next. Thread-safe. */
final class MemberChannels implements AutoCloseable {
    private static final int CONNECT_LIMIT_MILLIS = 2_000;
    /** The keepalive interval. etcd closes connections that ping more often than every five seconds. */
    private static final int SIGN_OF_LIFE_SECONDS = 10;

    private static final int SIGN_OF_LIFE_LIMIT_SECONDS = 5;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicInteger current = new AtomicInteger();

    MemberChannels(ExternalEtcdConfig config) {
        ChannelCredentials encrypted = ClientTls.credentials(config.tls());
        for (URI endpoint : config.endpoints()) {
            boolean isEncrypted = "https".equals(endpoint.getScheme());
            channels.add(NettyChannelBuilder.forAddress(
                            endpoint.getHost(),
                            endpoint.getPort(),
                            isEncrypted ? encrypted : InsecureChannelCredentials.create())
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_LIMIT_MILLIS)
                    .keepAliveTime(SIGN_OF_LIFE_SECONDS, TimeUnit.SECONDS)
                    .keepAliveTimeout(SIGN_OF_LIFE_LIMIT_SECONDS, TimeUnit.SECONDS)
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build());
        }
    }

    /** A member's position in the endpoint list, and its channel. */
    record Member(int number, ManagedChannel channel) {}

    int count() {
        return channels.size();
    }

    Member current() {
        int number = current.get();
        ManagedChannel channel = channels.get(number);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            // gRPC would wait up to two minutes before it reconnects.
            channel.resetConnectBackoff();
        }
        return new Member(number, channel);
    }

    /** Switches to the next member, unless another thread already has. */
    void leave(Member failed) {
        current.compareAndSet(failed.number(), (failed.number() + 1) % channels.size());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
