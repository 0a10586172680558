package io.kvorum.etcdserver.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.etcdserver.rpc.Caller;
import io.netty.buffer.ByteBuf;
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
import javax.net.ssl.SSLSession;

/** Serves gRPC and HTTP/1.1 on one port: connections that start with the HTTP/2 preface go to gRPC. Runs on Netty's threads only. */
final class ProtocolMultiplexer implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The start of the HTTP/2 preface, which no HTTP/1.1 method shares. */
    private static final byte[] PREFACE = {'P', 'R', 'I', ' '};

    private static final int MAX_BODY_BYTES = 64 * 1024;

    private final Optional<SslContext> tls;
    private final HttpEndpoints pages;

    ProtocolMultiplexer(Optional<SslContext> tls, HttpEndpoints pages) {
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

        private Dispatcher(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            tls.ifPresent(ssl -> context.pipeline().addBefore(context.name(), null, ssl.newHandler(context.alloc())));
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < PREFACE.length) {
                return;
            }
            if (isPreface(in)) {
                context.pipeline()
                        .addAfter(context.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
                context.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                        InternalProtocolNegotiationEvent.getDefault(), attributes(context)));
            } else {
                context.pipeline().addAfter(context.name(), null, new HttpEndpointHandler(pages));
                context.pipeline().addAfter(context.name(), null, new HttpObjectAggregator(MAX_BODY_BYTES));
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
