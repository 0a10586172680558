package io.kvorum.apimachinery.patch;

import java.util.Comparator;
import tools.jackson.databind.JsonNode;

/** Compares JSON values, treating 1 and 1.0 as equal. */
public final class JsonEquality {
    private static final Comparator<JsonNode> BY_VALUE = (a, b) -> {
        if (a.isNumber() && b.isNumber()) {
            return a.decimalValue().compareTo(b.decimalValue());
        }
        return a.equals(b) ? 0 : 1;
    };

    private JsonEquality() {}

    public static boolean of(JsonNode a, JsonNode b) {
        return a.equals(BY_VALUE, b);
    }
}
