package io.kvorum.apiserver.http;

import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.codec.Negotiation;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.http.Exchange;
import java.io.IOException;

/** Writes a failure as a {@code Status} response. Thread-safe. */
public final class StatusResponse {
    private StatusResponse() {}

    /** Sends protobuf to clients that prefer it, and JSON to all others, even if they do not accept it. */
    public static void send(Exchange exchange, ApiStatus status) throws IOException {
        Details details = status.details();
        if (details != null && details.retryAfterSeconds() > 0) {
            exchange.responseHeaders().set("Retry-After", Integer.toString(details.retryAfterSeconds()));
        }
        exchange.responseHeaders().set("Cache-Control", "no-cache, private");
        if (prefersProtobuf(exchange)) {
            byte[] bytes = ProtobufCodec.builtIn().encode(status.toJson());
            exchange.respond(status.code(), Encoding.PROTOBUF.mediaType(), bytes);
        } else {
            JsonResponse.send(exchange, status.code(), "application/json", JsonText.bytes(status.toJson()));
        }
    }

    private static boolean prefersProtobuf(Exchange exchange) {
        String accept = exchange.requestHeaders().first("Accept").orElse("");
        try {
            return accept.contains("protobuf")
                    && Negotiation.answer(accept, false, true).encoding() == Encoding.PROTOBUF;
        } catch (ApiException e) {
            return false;
        }
    }
}
