package io.kvorum.etcdctl.wire;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Accumulates the response to a unary gRPC call from its HTTP/2 frames. Not thread-safe. */
final class UnaryResponse {
    private static final int REFUSED_STREAM = 7;
    private static final int CANCEL = 8;
    private static final int PREFIX = 5;
    private static final List<String> PROXY_LACKS_SERVER = List.of("429", "502", "503", "504");

    /**
     * The received parts of the message. They are not concatenated, because a response may contain the whole store and a command has
     * little memory.
     */
    private final List<InputStream> pieces = new ArrayList<>();

    private int bytes;
    private Metadata trailers = new Metadata();
    private String httpStatus = "";
    private boolean isComplete;
    private InputStream message = InputStream.nullInputStream();
    private Status status = Status.UNKNOWN;

    boolean isComplete() {
        return isComplete;
    }

    void headers(HeaderBlock.Headers headers, boolean isLast) throws IOException {
        httpStatus = headers.status().isEmpty() ? httpStatus : headers.status();
        if (isLast) {
            trailers = InternalMetadata.newMetadata(headers.namesAndValues().toArray(byte[][]::new));
            end(told());
        }
    }

    void data(byte[] piece, boolean isLast) throws IOException {
        pieces.add(new ByteArrayInputStream(piece));
        bytes += piece.length;
        if (isLast) {
            end(withoutStatus());
        }
    }

    void reset(int reason) throws IOException {
        end((switch (reason) {
                    case REFUSED_STREAM -> Status.UNAVAILABLE;
                    case CANCEL -> Status.CANCELLED;
                    default -> Status.INTERNAL;
                })
                .withDescription("the server reset the call, reason " + reason));
    }

    private Status told() {
        Status code = trailers.get(InternalStatus.CODE_KEY);
        if (code == null) {
            return withoutStatus();
        }
        return code.withDescription(trailers.get(InternalStatus.MESSAGE_KEY));
    }

    /** Maps the HTTP status as gRPC does: a proxy that is overloaded or has no backend causes a retry elsewhere. */
    private Status withoutStatus() {
        return (PROXY_LACKS_SERVER.contains(httpStatus) ? Status.UNAVAILABLE : Status.UNKNOWN)
                .withDescription("expected a gRPC response, but received HTTP " + httpStatus);
    }

    private void end(Status found) throws IOException {
        message = new SequenceInputStream(Collections.enumeration(pieces));
        byte[] prefix = message.readNBytes(PREFIX);
        boolean isPlain = prefix.length == PREFIX && prefix[0] == 0;
        status = found.isOk() && !isPlain
                ? Status.INTERNAL.withDescription("the response contains no uncompressed message")
                : found;
        isComplete = true;
    }

    Status status() {
        return status;
    }

    Metadata trailers() {
        return trailers;
    }

    /** Returns the response message as a stream, which can be read only once. */
    InputStream message() {
        return message;
    }

    /** The number of bytes received with the message. */
    int bytes() {
        return bytes;
    }
}
