package io.kvorum.apimachinery.patch;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.tree.WholeNumbers;
import io.kvorum.apimachinery.type.Catalogue;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A strategic merge patch, which merges lists by the keys in the schema and supports the {@code $} directives. */
public final class StrategicMergePatch implements Patch {
    private final ObjectNode document;
    private final MergeSchema shape;

    private StrategicMergePatch(ObjectNode document, MergeSchema shape) {
        this.document = document;
        this.shape = shape;
    }

    /**
     * @param document owned by the patch from now on
     * @param schema the name of the target's schema
     * @throws ApiException 400 when the patch is not an object
     */
    public static StrategicMergePatch of(JsonNode document, Catalogue catalogue, String schema) {
        if ((document.isNull() ? Tree.object() : document) instanceof ObjectNode object) {
            WholeNumbers.in(object);
            return new StrategicMergePatch(object, MergeSchema.of(catalogue, schema));
        }
        throw ApiException.badRequest("invalid JSON document");
    }

    @Override
    public JsonNode document() {
        return document;
    }

    @Override
    public ObjectNode applyTo(ObjectNode current) {
        return StrategicMerge.objects(current.deepCopy(), document.deepCopy(), shape);
    }
}
