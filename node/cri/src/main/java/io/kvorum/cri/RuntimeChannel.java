package io.kvorum.cri;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The gRPC channel to a container runtime's Unix socket. Its network thread starts with the first call. Thread-safe. */
public final class RuntimeChannel extends Channel implements AutoCloseable {
    private static final int LARGEST_MESSAGE_BYTES = 16 << 20;
    private static final String AUTHORITY = "localhost";
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

    private record Open(MultiThreadIoEventLoopGroup loop, ManagedChannel channel) {}

    private final Path socket;
    private volatile @Nullable Open open;

    public RuntimeChannel(Path socket) {
        this.socket = socket;
    }

    private ManagedChannel channel() {
        Open known = open;
        return (known == null ? openOnce() : known).channel();
    }

    private synchronized Open openOnce() {
        Open known = open;
        if (known == null) {
            var loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
            known = new Open(
                    loop,
                    NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                            .eventLoopGroup(loop)
                            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                            .overrideAuthority(AUTHORITY)
                            .usePlaintext()
                            .maxInboundMessageSize(LARGEST_MESSAGE_BYTES)
                            .build());
            open = known;
        }
        return known;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        ManagedChannel channel = channel();
        // gRPC would wait for up to two minutes before it connects again, which suits only a remote server.
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel.newCall(method, options);
    }

    @Override
    public String authority() {
        return AUTHORITY;
    }

    /** Cancels all calls in progress. */
    @Override
    public synchronized void close() {
        Open known = open;
        if (known != null) {
            try {
                // The channel closes its connection on the event loop, which logs an error for each task that it
                // rejects.
                known.channel().shutdownNow().awaitTermination(CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            known.loop().shutdownGracefully(0, 100, TimeUnit.MILLISECONDS);
        }
    }
}
