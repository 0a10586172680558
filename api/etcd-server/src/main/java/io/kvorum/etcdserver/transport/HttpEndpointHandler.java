package io.kvorum.etcdserver.transport;

import io.grpc.Attributes;
import io.grpc.ServerMethodDefinition;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.model.task.Threads;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Handles the requests of one HTTP/1.1 connection, each on a virtual thread because it may block. */
final class HttpEndpointHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** Bounds the threads and responses of a client that sends requests without reading. */
    private static final int MAX_PIPELINED = 4;

    private final HttpEndpoints pages;
    private final Gateway gateway;
    /** Used only on the connection's event loop. */
    private int pending;

    private boolean isInGateway;

    /** @param onUse lifts the limits of an unauthenticated connection, if this one may use the API */
    record Gateway(GatewayRoutes routes, Attributes attributes, Runnable onUse) {}

    HttpEndpointHandler(HttpEndpoints pages, Gateway gateway) {
        this.pages = pages;
        this.gateway = gateway;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isInGateway || ++pending > MAX_PIPELINED) {
            var _ = context.close();
            return;
        }
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        String path = uri.path();
        String query = uri.rawQuery();
        String method = request.method().name();
        boolean staysOpen = HttpUtil.isKeepAlive(request);
        Optional<ServerMethodDefinition<?, ?>> call =
                method.equals("POST") ? gateway.routes().find(path) : Optional.empty();
        if (call.isPresent()) {
            startCall(context, request, call.get());
            return;
        }
        Threads.start("etcd-page", () -> {
            HttpEndpoints.Page page = made(method, path, query);
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(page.status()),
                    Unpooled.wrappedBuffer(page.bytes()));
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, page.type());
            response.headers().set("x-content-type-options", "nosniff");
            if (page.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code()) {
                response.headers().set(HttpHeaderNames.ALLOW, "GET");
            }
            HttpUtil.setContentLength(response, response.content().readableBytes());
            if (!staysOpen) {
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            }
            ChannelFuture sent = context.writeAndFlush(response).addListener(_ -> pending--);
            if (!staysOpen) {
                sent.addListener(ChannelFutureListener.CLOSE);
            }
        });
    }

    /** A call cannot be pipelined, because its response is written in parts. */
    private void startCall(
            ChannelHandlerContext context, FullHttpRequest request, ServerMethodDefinition<?, ?> method) {
        if (--pending > 0) {
            var _ = context.close();
            return;
        }
        isInGateway = true;
        gateway.onUse().run();
        var client = new GatewayCall.Client(
                context, gateway.attributes(), HttpUtil.isKeepAlive(request), () -> isInGateway = false);
        new GatewayCall<>(method, client)
                .start(request.headers(), request.content().toString(StandardCharsets.UTF_8));
    }

    private HttpEndpoints.Page made(String method, String path, String query) {
        try {
            return pages.page(method, path, query);
        } catch (RuntimeException e) {
            return new HttpEndpoints.Page(500, "text/plain; charset=utf-8", e.getMessage() + "\n");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        var ignored = context.close();
    }
}
