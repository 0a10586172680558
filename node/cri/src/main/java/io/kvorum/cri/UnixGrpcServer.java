package io.kvorum.cri;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Serves one gRPC service on a Unix socket, which it recreates at start and deletes on close. */
public final class UnixGrpcServer implements AutoCloseable {
    private final Path socket;
    private final MultiThreadIoEventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Server server;

    public UnixGrpcServer(Path socket, ServerServiceDefinition service) {
        this.socket = socket;
        try {
            Files.createDirectories(socket.getParent());
            Files.deleteIfExists(socket);
            server = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                    .channelType(NioServerDomainSocketChannel.class)
                    .bossEventLoopGroup(loop)
                    .workerEventLoopGroup(loop)
                    .addService(service)
                    .build()
                    .start();
        } catch (IOException failure) {
            loop.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS);
            throw new UncheckedIOException("failed to listen on " + socket, failure);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        loop.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS);
        try {
            Files.deleteIfExists(socket);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
