package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.apimachinery.tree.Tree;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The definitions and keywords of {@code additions.yaml}, which only OpenAPI documents have. Thread-safe. */
final class SchemaAdditions {
    private static final String REFERENCE = "$ref";
    private static final JsonNode BY_NAME = read();

    private SchemaAdditions() {}

    static boolean has(String name) {
        return BY_NAME.has(name);
    }

    /** The names of the definitions that an entry refers to. */
    static List<String> references(String name) {
        return BY_NAME.path(name).findValuesAsString(REFERENCE);
    }

    /** Merges an entry into a definition, and returns the definition. */
    static ObjectNode addTo(ObjectNode definition, String name, OpenApiVersion dialect) {
        merge(definition, BY_NAME.path(name), dialect);
        return definition;
    }

    private static void merge(ObjectNode target, JsonNode addition, OpenApiVersion dialect) {
        addition.forEachEntry((key, value) -> {
            if (value.isNull()) {
                target.remove(key);
            } else if (value.isObject()) {
                merge(target.withObjectProperty(key), value, dialect);
            } else if (!key.equals(REFERENCE)) {
                target.set(key, value.deepCopy());
            }
        });
        if (addition.has(REFERENCE)) {
            // OpenAPI 3.0 ignores the keywords beside a reference.
            ObjectNode holder = dialect == OpenApiVersion.V3 && !target.isEmpty()
                    ? target.putArray("allOf").addObject()
                    : target;
            holder.put(REFERENCE, dialect.reference(Tree.text(addition, REFERENCE)));
        }
    }

    private static JsonNode read() {
        try (InputStream in = Objects.requireNonNull(SchemaAdditions.class.getResourceAsStream("additions.yaml"))) {
            return YamlDocuments.read(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read additions.yaml", e);
        }
    }
}
