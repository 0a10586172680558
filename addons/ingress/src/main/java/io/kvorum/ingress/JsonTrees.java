package io.kvorum.ingress;

import io.kvorum.client.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads and merges JSON trees. Stateless. */
final class JsonTrees {
    private JsonTrees() {}

    /** @throws RuntimeException of the YAML parser, if the text is not a map */
    static ObjectNode ofYaml(String text) {
        // text that begins with a brace would be read as JSON
        String yaml = text.stripLeading().startsWith("{") ? "---\n" + text : text;
        @Nullable Map<?, ?> map = text.isBlank() ? null : Json.read(yaml, Map.class);
        return map == null ? Json.object() : Json.of(map);
    }

    static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(JsonTrees.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the resource " + name, e);
        }
    }

    /** Merges as Helm does: maps by key, and everything else, including null, replaces the target's value. */
    static ObjectNode merge(ObjectNode target, JsonNode overrides) {
        overrides.properties().forEach(field -> {
            if (field.getValue().isObject() && target.get(field.getKey()) instanceof ObjectNode inner) {
                merge(inner, field.getValue());
            } else {
                target.set(field.getKey(), field.getValue().deepCopy());
            }
        });
        return target;
    }

    /** Removes the null fields of nested maps. */
    static ObjectNode withoutNulls(ObjectNode tree) {
        tree.removeIf(JsonNode::isNull);
        tree.forEach(child -> {
            if (child instanceof ObjectNode inner) {
                withoutNulls(inner);
            }
        });
        return tree;
    }
}
