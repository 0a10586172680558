package io.kvorum.manifests;

import io.kvorum.apimachinery.codec.YamlDocuments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Parses a manifest's objects, with namespaces and CustomResourceDefinitions first. Stateless. */
public final class ManifestObjects {
    private static final List<String> FIRST = List.of("Namespace", "CustomResourceDefinition", "ServiceAccount");

    private ManifestObjects() {}

    /** @throws IllegalArgumentException if the text is not YAML, or contains something other than objects */
    public static List<ObjectNode> of(String text) {
        return of(YamlDocuments.read(text));
    }

    /** @throws IllegalArgumentException if a document is not an object */
    static List<ObjectNode> of(List<JsonNode> documents) {
        return sorted(inFileOrder(documents));
    }

    static List<ObjectNode> sorted(List<ObjectNode> objects) {
        return objects.stream()
                .sorted(Comparator.comparingInt(ManifestObjects::order))
                .toList();
    }

    /** @throws IllegalArgumentException if a document is not an object */
    static List<ObjectNode> inFileOrder(List<JsonNode> documents) {
        List<ObjectNode> objects = new ArrayList<>();
        documents.forEach(document -> take(document, objects));
        return objects;
    }

    /** Returns the sort key that puts an object before those that may depend on it. */
    public static int order(JsonNode object) {
        int place = FIRST.indexOf(object.path("kind").asString(""));
        return place < 0 ? FIRST.size() : place;
    }

    private static void take(JsonNode document, List<ObjectNode> into) {
        if (!(document instanceof ObjectNode object)
                || object.path("apiVersion").asString("").isEmpty()
                || object.path("kind").asString("").isEmpty()) {
            throw new IllegalArgumentException("a document has no apiVersion or no kind");
        }
        if (object.path("kind").asString("").endsWith("List")
                && object.path("items").isArray()) {
            object.path("items").forEach(item -> take(item, into));
        } else if (object.path("metadata").path("name").asString("").isEmpty()) {
            throw new IllegalArgumentException(
                    "a %s has no metadata.name".formatted(object.path("kind").asString("")));
        } else {
            into.add(object);
        }
    }
}
