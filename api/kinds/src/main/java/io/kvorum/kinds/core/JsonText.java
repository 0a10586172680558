package io.kvorum.kinds.core;

import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses JSON that is embedded in a string field. Thread-safe. */
public final class JsonText {
    private static final JsonMapper JSON = new JsonMapper();

    private JsonText() {}

    /** Parses the text; returns empty if it is malformed. The parser's message is dropped because it could quote credentials. */
    public static Optional<JsonNode> parse(String text) {
        try {
            return Optional.of(JSON.readTree(text));
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    public static boolean isObject(String text) {
        return parse(text)
                .filter(parsed -> parsed.isObject() || parsed.isNull())
                .isPresent();
    }
}
