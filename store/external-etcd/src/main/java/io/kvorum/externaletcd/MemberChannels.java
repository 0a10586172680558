package io.kvorum.externaletcd;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The connections to the etcd members. All requests use the same member until it fails, then the next. Thread-safe. */
final class MemberChannels implements AutoCloseable {
    private static final int CONNECT_LIMIT_MILLIS = 2_000;
    /** The keepalive interval. etcd closes connections that ping more often than every five seconds. */
    private static final int SIGN_OF_LIFE_SECONDS = 10;

    private static final int SIGN_OF_LIFE_LIMIT_SECONDS = 5;

    private final ChannelCredentials encrypted;

    /** Guarded by this; empty after closing. */
    private final Map<URI, ManagedChannel> byEndpoint = new LinkedHashMap<>();

    private volatile List<ManagedChannel> channels;
    private final AtomicInteger current = new AtomicInteger();

    MemberChannels(List<URI> endpoints, ChannelCredentials encrypted) {
        this.encrypted = encrypted;
        this.channels = open(endpoints);
    }

    /** Replaces the endpoints, unless there are none. */
    synchronized void use(List<URI> endpoints) {
        if (!endpoints.isEmpty()
                && !byEndpoint.isEmpty()
                && !byEndpoint.keySet().equals(Set.copyOf(endpoints))) {
            List<ManagedChannel> before = channels;
            byEndpoint.keySet().retainAll(endpoints);
            channels = open(endpoints);
            before.stream().filter(channel -> !channels.contains(channel)).forEach(ManagedChannel::shutdownNow);
        }
    }

    private List<ManagedChannel> open(List<URI> endpoints) {
        endpoints.forEach(endpoint -> byEndpoint.computeIfAbsent(endpoint, this::connect));
        return List.copyOf(byEndpoint.values());
    }

    private ManagedChannel connect(URI endpoint) {
        boolean isEncrypted = "https".equals(endpoint.getScheme());
        return NettyChannelBuilder.forAddress(
                        endpoint.getHost(),
                        endpoint.getPort(),
                        isEncrypted ? encrypted : InsecureChannelCredentials.create())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_LIMIT_MILLIS)
                .keepAliveTime(SIGN_OF_LIFE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(SIGN_OF_LIFE_LIMIT_SECONDS, TimeUnit.SECONDS)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** A member's position in the endpoint list, and its channel. */
    record Member(int number, ManagedChannel channel) {}

    int count() {
        return channels.size();
    }

    Member current() {
        int number = current.get();
        List<ManagedChannel> all = channels;
        ManagedChannel channel = all.get(number % all.size());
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
    public synchronized void close() {
        byEndpoint.clear();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
