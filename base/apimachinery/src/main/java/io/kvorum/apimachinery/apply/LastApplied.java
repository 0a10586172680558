package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.tree.Tree;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The annotation of client-side apply, which lets kubectl switch between client-side and server-side apply. Stateless. */
final class LastApplied {
    static final String MANAGER = "kubectl";

    private static final String ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
    private static final int MAX_ANNOTATIONS_BYTES = 256 << 10;
    private static final JsonMapper SORTED =
            JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

    private LastApplied() {}

    /**
     * Returns the fields that still have the value that client-side apply set. kubectl takes ownership of these fields without a
     * conflict.
     */
    static FieldSet unchangedFields(ObjectNode live, OwnershipSchema shape) {
        JsonNode last;
        try {
            last = SORTED.readTree(Tree.text(live, "metadata", "annotations", ANNOTATION));
        } catch (JacksonException e) {
            return new FieldSet();
        }
        if (!Tree.text(last, "apiVersion").equals(Tree.text(live, "apiVersion"))
                || !ConfigurationCheck.problems(last, shape).isEmpty()) {
            return new FieldSet();
        }
        Comparison since = Comparison.of(last, live, shape);
        return Comparison.fieldsOf(last, shape).removeAll(since.changed()).removeAll(since.removed());
    }

    /**
     * Updates the last-applied annotation if the object has one. Removes that annotation if the object's annotations would exceed their
     * size limit.
     */
    static void update(ObjectNode object, ObjectNode configuration) {
        if (!(Tree.at(object, "metadata", "annotations") instanceof ObjectNode annotations)
                || Tree.text(annotations, ANNOTATION).isEmpty()) {
            return;
        }
        ObjectNode recorded = configuration.deepCopy();
        Tree.objectAt(recorded, "metadata", "annotations").ifPresent(own -> own.remove(ANNOTATION));
        annotations.put(ANNOTATION, escaped(SORTED.writeValueAsString(recorded)) + "\n");
        long bytes = 0;
        for (Map.Entry<String, String> each : Tree.textMap(annotations).entrySet()) {
            bytes += each.getKey().length() + each.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > MAX_ANNOTATIONS_BYTES) {
            annotations.remove(ANNOTATION);
        }
    }

    /** Escapes the JSON as kubectl does, so that kubectl's next client-side apply finds no difference. */
    private static String escaped(String json) {
        return json.replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
    }
}
