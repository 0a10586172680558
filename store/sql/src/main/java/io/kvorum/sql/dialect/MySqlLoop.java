package io.kvorum.sql.dialect;

import io.kvorum.model.task.Threads;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.DomainSocketChannel;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import reactor.netty.resources.LoopResources;

/** One event loop thread for all MySQL connections, over TCP and Unix sockets, without native libraries. */
final class MySqlLoop implements LoopResources {
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.platform("mysql"), NioIoHandler.newFactory());

    @Override
    public EventLoopGroup onServer(boolean isNative) {
        return loop;
    }

    @Override
    public EventLoopGroup onClient(boolean isNative) {
        return loop;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <C extends Channel> C onChannel(Class<C> type, EventLoopGroup group) {
        if (type == SocketChannel.class) {
            return type.cast(new NioSocketChannel());
        }
        if (type == DomainSocketChannel.class) {
            return (C) socketFile();
        }
        throw new IllegalArgumentException("no channel for " + type);
    }

    /** The driver requires the interface of Netty's native library, but uses only the methods of an ordinary channel. */
    private static Channel socketFile() {
        Channel channel = new NioDomainSocketChannel();
        channel.pipeline().addLast(new JdkAddresses());
        return channel;
    }

    /** Converts between the Unix socket address classes of Netty's native library and of the JDK. */
    private static final class JdkAddresses extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            context.connect(
                    remote instanceof DomainSocketAddress file ? UnixDomainSocketAddress.of(file.path()) : remote,
                    local,
                    promise);
        }
    }

    @Override
    public void dispose() {
        loop.shutdownGracefully();
    }
}
