package io.kvorum.etcdserver.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.etcdserver.rpc.Caller;
import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.FairShares;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/** Serves gRPC and HTTP/1.1 on one port: connections that start with the HTTP/2 preface go to gRPC. Runs on Netty's threads only. */
final class ProtocolMultiplexer implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The start of the HTTP/2 preface, which no HTTP/1.1 method shares. */
    private static final byte[] PREFACE = {'P', 'R', 'I', ' '};

    private static final int MAX_BODY_BYTES = 64 * 1024;

    /** The largest default request in Base64. */
    private static final int MAX_GATEWAY_BODY_BYTES = 3 << 20;

    private static final int MAX_UNAUTHENTICATED = 1000;
    /** The lifetime of an unauthenticated connection. Netty limits its TLS handshake to 10 s. */
    private static final int UNAUTHENTICATED_SECONDS = 120;

    private final Optional<SslContext> tls;
    private final HttpEndpoints pages;
    private final GatewayRoutes routes;
    private final boolean needsCertificate;
    private final FairShares unauthenticated =
            new FairShares("unauthenticated connections to the etcd API", 0, MAX_UNAUTHENTICATED);

    ProtocolMultiplexer(Optional<SslContext> tls, HttpEndpoints pages, GatewayRoutes routes, boolean needsCertificate) {
        this.routes = routes;
        this.needsCertificate = needsCertificate;
        this.tls = tls;
        this.pages = pages;
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of(tls.isPresent() ? "https" : "http");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new Dispatcher(grpc);
    }

    @Override
    public void close() {
        tls.ifPresent(ReferenceCountUtil::release);
    }

    /** Detects the protocol from the first bytes of a connection. */
    private final class Dispatcher extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpc;
        private Runnable liftLimits = () -> {};

        private Dispatcher(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            tls.ifPresent(ssl -> context.pipeline().addBefore(context.name(), null, ssl.newHandler(context.alloc())));
            Channel channel = context.channel();
            Runnable close = () -> {
                var _ = channel.close();
            };
            FairShares.Claim claim = unauthenticated.admit(ClientKey.ofAddress(channel.remoteAddress()), close);
            Future<?> deadline = channel.eventLoop().schedule(close, UNAUTHENTICATED_SECONDS, TimeUnit.SECONDS);
            liftLimits = () -> {
                claim.close();
                deadline.cancel(false);
            };
            var _ = channel.closeFuture().addListener(_ -> liftLimits.run());
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < PREFACE.length) {
                return;
            }
            Attributes attributes = attributes(context);
            boolean mayUseApi = !needsCertificate || attributes.get(Caller.COMMON_NAME) != null;
            if (isPreface(in)) {
                if (mayUseApi) {
                    liftLimits.run();
                }
                context.pipeline()
                        .addAfter(context.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
                context.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                        InternalProtocolNegotiationEvent.getDefault(), attributes));
            } else {
                var gateway = new HttpEndpointHandler.Gateway(routes, attributes, mayUseApi ? liftLimits : () -> {});
                context.pipeline().addAfter(context.name(), null, new HttpEndpointHandler(pages, gateway));
                context.pipeline()
                        .addAfter(
                                context.name(),
                                null,
                                new HttpObjectAggregator(mayUseApi ? MAX_GATEWAY_BODY_BYTES : MAX_BODY_BYTES));
                context.pipeline().addAfter(context.name(), null, new HttpServerCodec());
            }
            // The bytes read so far pass to the handler that was just added.
            context.pipeline().remove(this);
        }

        private static boolean isPreface(ByteBuf in) {
            for (int i = 0; i < PREFACE.length; i++) {
                if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
                    return false;
                }
            }
            return true;
        }

        private static Attributes attributes(ChannelHandlerContext context) {
            Attributes.Builder attributes = Attributes.newBuilder()
                    .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, context.channel().localAddress())
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, context.channel().remoteAddress());
            SslHandler ssl = context.pipeline().get(SslHandler.class);
            if (ssl != null) {
                SSLSession session = ssl.engine().getSession();
                attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
                Caller.commonName(session).ifPresent(name -> attributes.set(Caller.COMMON_NAME, name));
            }
            return attributes.build();
        }
    }
}
