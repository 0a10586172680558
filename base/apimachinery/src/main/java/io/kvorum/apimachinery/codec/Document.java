package io.kvorum.apimachinery.codec;

import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A parsed JSON or YAML document whose kind has not been checked yet.
 *
 * @param duplicates the paths of duplicate fields (the last value wins), in the order found
 */
record Document(JsonNode root, List<String> duplicates) {
    Document {
        duplicates = List.copyOf(duplicates);
    }

    /** A syntax error; the message gives its position. */
    static final class Unreadable extends RuntimeException {
        Unreadable(String message) {
            super(message);
        }
    }
}
