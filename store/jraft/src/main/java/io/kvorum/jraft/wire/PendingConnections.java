package io.kvorum.jraft.wire;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.FairShares;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Limits the number of connections to the peer port that have not completed their handshake. Thread-safe. */
final class PendingConnections extends ServerTransportFilter {
    static final int MAX = 500;

    private record Addresses(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    private final FairShares shares = new FairShares("unauthenticated connections to the etcd peer port", 0, MAX);
    private final Map<Addresses, FairShares.Claim> claims = new ConcurrentHashMap<>();

    /** Creates a listening channel whose connections count towards the limit. */
    ServerChannel newListener() {
        var listener = new NioServerSocketChannel();
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                ((Channel) accepted).pipeline().addLast(new Admission());
                context.fireChannelRead(accepted);
            }
        });
        return listener;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        FairShares.Claim claim = claims.remove(new Addresses(
                transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        if (claim != null) {
            claim.close();
        }
        return transport;
    }

    /** Counts a connection as soon as it has an event loop, without which it cannot be closed. */
    private final class Admission extends ChannelInboundHandlerAdapter {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            Channel channel = context.channel();
            var addresses = new Addresses(channel.localAddress(), channel.remoteAddress());
            FairShares.Claim claim = shares.admit(ClientKey.ofAddress(addresses.remote()), () -> {
                var _ = channel.close();
            });
            claims.put(addresses, claim);
            var _ = channel.closeFuture().addListener(_ -> {
                claims.remove(addresses, claim);
                claim.close();
            });
            context.pipeline().remove(this);
        }
    }
}
