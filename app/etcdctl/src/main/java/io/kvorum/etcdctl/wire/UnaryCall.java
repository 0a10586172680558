package io.kvorum.etcdctl.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One call on a claimed {@link UnaryConnection}. It runs synchronously when the caller half-closes it. */
final class UnaryCall<Q, A> extends ClientCall<Q, A> {
    private static final long FOR_EVER = TimeUnit.DAYS.toNanos(10_000);
    private static final int MAX_MILLISECONDS = 99_999_999; // grpc-timeout allows at most eight digits
    private static final List<byte[]> ALWAYS = List.of(
            "te".getBytes(US_ASCII),
            "trailers".getBytes(US_ASCII),
            "content-type".getBytes(US_ASCII),
            "application/grpc".getBytes(US_ASCII));

    private final UnaryConnection connection;
    private final boolean isSecure;
    private final String authority;
    private final MethodDescriptor<Q, A> method;
    private final @Nullable Deadline deadline;
    private @Nullable Listener<A> listener;
    private Metadata headers = new Metadata();
    private byte[] message = new byte[0];
    private boolean isOver;

    UnaryCall(
            UnaryConnection connection,
            boolean isSecure,
            String authority,
            MethodDescriptor<Q, A> method,
            CallOptions options) {
        this.connection = connection;
        this.isSecure = isSecure;
        this.authority = authority;
        this.method = method;
        this.deadline = options.getDeadline();
    }

    @Override
    public void start(Listener<A> responseListener, Metadata requestHeaders) {
        listener = responseListener;
        headers = requestHeaders;
    }

    @Override
    public void request(int messages) {
        // the only message is delivered without a request
    }

    @Override
    public void sendMessage(Q request) {
        try (InputStream in = method.streamRequest(request)) {
            byte[] bytes = in.readAllBytes();
            message = ByteBuffer.allocate(5 + bytes.length)
                    .put((byte) 0)
                    .putInt(bytes.length)
                    .put(bytes)
                    .array();
        } catch (IOException e) {
            throw Status.INTERNAL.withCause(e).asRuntimeException();
        }
    }

    @Override
    public void halfClose() {
        long left = deadline == null ? FOR_EVER : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        Status status;
        try {
            UnaryResponse answer = connection.call(requestHeaders(left), message, System.nanoTime() + left);
            if (answer.status().isOk()) {
                listener().onHeaders(new Metadata());
                listener().onMessage(method.parseResponse(answer.message()));
            }
            end(isCutOff(answer.status()) ? Status.DEADLINE_EXCEEDED : answer.status(), answer.trailers());
            return;
        } catch (SocketTimeoutException e) {
            status = Status.DEADLINE_EXCEEDED.withCause(e);
        } catch (IOException e) {
            status = Thread.currentThread().isInterrupted()
                    ? Status.CANCELLED.withCause(e)
                    : Status.UNAVAILABLE.withDescription(e.toString()).withCause(e);
        }
        connection.close();
        end(status, new Metadata());
    }

    /**
     * Returns true if the deadline ended the call. The server also knows the deadline, and may reset the call before the client notices
     * that the deadline has passed.
     */
    private boolean isCutOff(Status status) {
        return status.getCode() == Status.Code.CANCELLED && deadline != null && deadline.isExpired();
    }

    private byte[] requestHeaders(long left) {
        List<byte[]> all = new ArrayList<>(ALWAYS);
        if (deadline != null) {
            all.add("grpc-timeout".getBytes(US_ASCII));
            // Rounded up, so that the server does not time out first.
            long milliseconds = Math.clamp(Math.ceilDiv(left, 1_000_000L), 1, MAX_MILLISECONDS);
            all.add((milliseconds + "m").getBytes(US_ASCII));
        }
        all.addAll(List.of(InternalMetadata.serialize(headers)));
        return HeaderBlock.request(isSecure, authority, "/" + method.getFullMethodName(), all.toArray(byte[][]::new));
    }

    private Listener<A> listener() {
        return Objects.requireNonNull(listener, "started");
    }

    private void end(Status status, Metadata trailers) {
        if (!isOver) {
            isOver = true;
            connection.release();
            listener().onClose(status, trailers);
        }
    }

    @Override
    public void cancel(@Nullable String why, @Nullable Throwable cause) {
        if (listener == null) {
            connection.release();
        } else {
            end(Status.CANCELLED.withDescription(why).withCause(cause), new Metadata());
        }
    }
}
