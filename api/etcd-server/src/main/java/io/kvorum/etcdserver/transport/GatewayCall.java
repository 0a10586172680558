package io.kvorum.etcdserver.transport;

import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.SynchronizationContext;
import io.kvorum.model.task.Threads;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP/1.1 request to the JSON gateway, presented to a service as a gRPC call, so that both have the same checks. The listener's
 * callbacks run one at a time on virtual threads, and the response is written on the connection's event loop. Thread-safe.
 */
final class GatewayCall<Q, A> extends ServerCall<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);
    private static final int MAX_UNSENT_BYTES = 64 << 10;

    /** TLS copies all that is flushed into direct memory, which is small, and which the Raft transport needs too. */
    private static final int PIECE_BYTES = 256 << 10;

    private record Piece(ByteBuf content, boolean isLast) {}

    /**
     * @param handler writes before gRPC's handlers, which would buffer the response
     * @param onEnd runs on the event loop when the response has been sent
     */
    record Client(ChannelHandlerContext handler, Attributes attributes, boolean staysOpen, Runnable onEnd) {
        Channel channel() {
            return handler.channel();
        }
    }

    private final ServerMethodDefinition<Q, A> method;
    private final GatewayJson<Q, A> json;
    private final Client client;
    private final SynchronizationContext callbacks = new SynchronizationContext((_, failure) -> fail(failure));
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final ChannelFutureListener onDisconnect = _ -> end(false);

    // Only the callbacks use these.
    private final Queue<Q> requests = new ArrayDeque<>();
    private Listener<Q> listener = new Listener<>() {};
    private boolean hasEnded;

    // Only the event loop uses these. The first piece is being written.
    private final Queue<Piece> pieces = new ArrayDeque<>();
    private boolean hasSentHead;

    GatewayCall(ServerMethodDefinition<Q, A> method, Client client) {
        this.method = method;
        this.json = new GatewayJson<>(method.getMethodDescriptor());
        this.client = client;
    }

    void start(HttpHeaders headers, String body) {
        var metadata = new Metadata();
        headers.forEach(header -> {
            String name = header.getKey().toLowerCase(Locale.ROOT).replaceFirst("^grpc-metadata-", "");
            if (name.matches("authorization|token|hasleader")) {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), header.getValue());
            }
        });
        call(() -> {
            requests.addAll(json.requests(body));
            listener = method.getServerCallHandler().startCall(this, metadata);
            listener.onReady();
        });
        var _ = client.channel().closeFuture().addListener(onDisconnect);
    }

    private void call(Runnable callback) {
        callbacks.executeLater(context.wrap(() -> {
            try {
                if (!hasEnded) {
                    callback.run();
                }
            } catch (StatusRuntimeException rejection) {
                close(rejection.getStatus(), new Metadata());
            }
        }));
        Threads.start("etcd-gateway", callbacks::drain);
    }

    private void fail(Throwable failure) {
        LOG.atError().setCause(failure).log("a request to the etcd JSON gateway failed");
        close(Status.INTERNAL, new Metadata());
    }

    @Override
    public void request(int count) {
        call(() -> {
            for (int i = 0; i < count && !requests.isEmpty() && !isClosed.get(); i++) {
                listener.onMessage(requests.remove());
                // A watch outlasts its requests.
                if (requests.isEmpty()
                        && !WatchGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName())) {
                    listener.onHalfClose();
                }
            }
        });
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // The status is not known before the first message.
    }

    @Override
    public void sendMessage(A message) {
        write(Status.OK, json.response(message), false);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (isClosed.compareAndSet(false, true)) {
            write(status, status.isOk() ? "" : json.error(status), true);
        }
    }

    private void write(Status status, String text, boolean isLast) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        unsentBytes.addAndGet(bytes.length);
        ChannelHandlerContext channel = client.handler();
        channel.executor().execute(() -> {
            if (!hasSentHead) {
                hasSentHead = true;
                var _ = channel.write(head(status));
            }
            boolean isIdle = pieces.isEmpty();
            int start = 0;
            do {
                int length = Math.min(PIECE_BYTES, bytes.length - start);
                pieces.add(new Piece(
                        Unpooled.wrappedBuffer(bytes, start, length), isLast && start + length == bytes.length));
                start += length;
            } while (start < bytes.length);
            if (isIdle) {
                writeFirstPiece();
            }
        });
    }

    private void writeFirstPiece() {
        Piece piece = pieces.element();
        int length = piece.content().readableBytes();
        var _ = client.handler()
                .writeAndFlush(
                        piece.isLast()
                                ? new DefaultLastHttpContent(piece.content())
                                : new DefaultHttpContent(piece.content()))
                .addListener(sent -> {
                    pieces.remove();
                    written(length, piece.isLast(), sent.isSuccess());
                    if (!sent.isSuccess()) {
                        pieces.clear();
                        (sent.cause() instanceof IOException ? LOG.atDebug() : LOG.atWarn())
                                .setCause(sent.cause())
                                .log("failed to send a response of the etcd JSON gateway");
                    } else if (!pieces.isEmpty()) {
                        writeFirstPiece();
                    }
                });
    }

    private HttpResponse head(Status status) {
        var head = new DefaultHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(GatewayJson.httpStatus(status)));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        HttpUtil.setTransferEncodingChunked(head, true);
        HttpUtil.setKeepAlive(head, client.staysOpen());
        return head;
    }

    private void written(int bytes, boolean isLast, boolean isSent) {
        boolean wasFull = unsentBytes.getAndAdd(-bytes) >= MAX_UNSENT_BYTES;
        if (!isSent || (isLast && !client.staysOpen())) {
            var _ = client.channel().close();
        } else if (isLast) {
            var _ = client.channel().closeFuture().removeListener(onDisconnect);
            client.onEnd().run();
            end(true);
        } else if (wasFull && isReady()) {
            call(() -> listener.onReady());
        }
    }

    /** Cancels the context first, because a callback that waits for a lock returns only then. */
    private void end(boolean isComplete) {
        if (!isComplete) {
            Threads.start("etcd-gateway", () -> context.cancel(null));
        }
        call(() -> {
            hasEnded = true;
            if (isComplete) {
                listener.onComplete();
            } else {
                listener.onCancel();
            }
            context.cancel(null);
        });
    }

    @Override
    public boolean isReady() {
        return unsentBytes.get() < MAX_UNSENT_BYTES && client.channel().isActive();
    }

    @Override
    public boolean isCancelled() {
        return !client.channel().isActive();
    }

    @Override
    public Attributes getAttributes() {
        return client.attributes();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
