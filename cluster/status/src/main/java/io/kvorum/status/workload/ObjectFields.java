package io.kvorum.status.workload;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Reads fields that tenants and nodes write. An invalid or oversized value must not affect other objects. Stateless. */
public final class ObjectFields {
    private static final int MAX_LENGTH = 253;

    private ObjectFields() {}

    static String text(JsonNode field) {
        String text = field.asString("");
        return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH);
    }

    public static @Nullable Instant time(JsonNode field) {
        try {
            return field.isString() ? Instant.parse(field.asString()) : null;
        } catch (DateTimeParseException _) {
            return null;
        }
    }

    public static JsonNode condition(JsonNode object, String type) {
        return object.at("/status/conditions")
                .valueStream()
                .filter(condition -> text(condition.path("type")).equals(type))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** Returns an ID that includes the namespace, so that an owner reference cannot name an object in another namespace. */
    static String id(JsonNode object, JsonNode uid) {
        return text(object.at("/metadata/namespace")) + "/" + text(uid);
    }
}
