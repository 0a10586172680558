package io.kvorum.http.client;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts the records that clients and servers exchange to and from JSON. The other side may run another release, so unknown fields are
 * ignored, and a missing string, list, map or primitive is empty, zero or false. Invalid JSON causes a {@code JacksonException}.
 * Thread-safe.
 */
public final class ServerJson {
    public static final String TYPE = "application/json";

    private static final long MAX_STREAM_BYTES = 64 << 20;
    private static final JsonMapper MAPPER = mapper();

    /** A response that has only a text for the user. A Kubernetes Status can be read as one. */
    public record Message(String message) {}

    private ServerJson() {}

    private static JsonMapper mapper() {
        var bounds = StreamReadConstraints.builder().maxDocumentLength(MAX_STREAM_BYTES);
        JsonMapper.Builder builder = JsonMapper.builder(JsonFactory.builder()
                        .streamReadConstraints(bounds.build())
                        .build())
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
        for (Class<?> type : List.of(String.class, List.class, Map.class, SortedMap.class)) {
            builder.withConfigOverride(
                    type, each -> each.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY, Nulls.AS_EMPTY)));
        }
        return builder.build();
    }

    public static byte[] write(Object message) {
        return MAPPER.writeValueAsBytes(message);
    }

    public static <T> T read(byte[] json, Class<T> type) {
        T message = MAPPER.readValue(json, type);
        if (message == null) {
            throw new StreamReadException("the document is null");
        }
        return message;
    }

    public static <T> T read(JsonNode document, Class<T> type) {
        return type.isInstance(document) ? type.cast(document) : read(write(document), type);
    }

    /** Returns the documents of a stream, each as soon as it has arrived. */
    public static Iterator<JsonNode> readEach(InputStream stream) {
        return MAPPER.readerFor(JsonNode.class).readValues(stream);
    }

    /** Responds with a {@link Message}. */
    public static void respondWithText(Exchange exchange, int status, String text) throws IOException {
        respond(exchange, status, new Message(text));
    }

    public static void respond(Exchange exchange, int status, Object message) throws IOException {
        exchange.respond(status, TYPE, write(message));
    }
}
