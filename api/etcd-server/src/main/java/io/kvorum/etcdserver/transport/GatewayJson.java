package io.kvorum.etcdserver.transport;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;

/** Converts the messages and errors of one gRPC method from and to the JSON of etcd's gateway. Immutable. */
record GatewayJson<Q, A>(MethodDescriptor<Q, A> method) {
    private static final int MAX_MESSAGES = 1000;
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /**
     * Parses a body, which has several objects only for a stream of requests. An empty body is an empty request.
     *
     * @throws StatusRuntimeException if it is malformed
     */
    List<Q> requests(String body) {
        List<Q> requests = new ArrayList<>();
        try {
            var objects = new JsonStreamParser(body.isBlank() ? "{}" : body);
            do {
                DynamicMessage.Builder request = DynamicMessage.newBuilder(schema().getInputType());
                PARSER.merge(objects.next().toString(), request);
                requests.add(method.parseRequest(request.build().toByteString().newInput()));
            } while (!method.getType().clientSendsOneMessage() && objects.hasNext() && requests.size() <= MAX_MESSAGES);
        } catch (InvalidProtocolBufferException | JsonParseException | NoSuchElementException malformed) {
            throw Status.INVALID_ARGUMENT
                    .withDescription(malformed.getMessage())
                    .asRuntimeException();
        }
        if (requests.size() > MAX_MESSAGES) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("a body may have at most %d requests".formatted(MAX_MESSAGES))
                    .asRuntimeException();
        }
        return requests;
    }

    String response(A message) {
        try (InputStream encoded = method.streamResponse(message)) {
            String json = PRINTER.print(DynamicMessage.parseFrom(schema().getOutputType(), encoded));
            return isStream() ? "{\"result\":" + json + "}\n" : json;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to convert a response of " + method.getFullMethodName(), e);
        }
    }

    /** Has the fields of etcd 3.6, and those that clients of earlier versions read. */
    String error(Status status) {
        String message = Objects.requireNonNullElse(
                status.getDescription(), status.getCode().name());
        var error = new JsonObject();
        error.addProperty(isStream() ? "grpc_code" : "code", status.getCode().value());
        error.addProperty("code", status.getCode().value());
        error.addProperty("message", message);
        if (isStream()) {
            error.addProperty("http_code", httpStatus(status));
            return "{\"error\":" + error + "}\n";
        }
        error.addProperty("error", message);
        return error.toString();
    }

    static int httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }

    private boolean isStream() {
        return !method.getType().serverSendsOneMessage();
    }

    private Descriptors.MethodDescriptor schema() {
        return ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor()))
                .getMethodDescriptor();
    }
}
