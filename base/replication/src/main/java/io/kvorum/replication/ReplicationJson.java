package io.kvorum.replication;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The stored form of this package's records: their components, by name. Thread-safe. */
public final class ReplicationJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .build();

    private ReplicationJson() {}

    public static String write(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /** Writes the components of two records as one object. */
    public static String writeMerged(Record first, Record second) {
        return MAPPER.<ObjectNode>valueToTree(first)
                .setAll(MAPPER.<ObjectNode>valueToTree(second))
                .toString();
    }

    /** Returns empty if the text is missing or invalid. */
    public static <T> Optional<T> read(@Nullable String text, Class<T> type) {
        try {
            return Optional.ofNullable(text).map(json -> MAPPER.readValue(json, type));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }
}
