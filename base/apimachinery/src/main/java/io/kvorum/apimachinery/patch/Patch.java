package io.kvorum.apimachinery.patch;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A change to an object, as a client sends it. Immutable. */
public sealed interface Patch permits JsonPatch, MergePatch, StrategicMergePatch {
    /**
     * Returns the patched object without modifying the argument.
     *
     * @throws io.kvorum.apimachinery.status.ApiException 400 or 422 if the patch cannot be applied
     */
    ObjectNode applyTo(ObjectNode current);

    /** Returns the patch document, for admission and validation. Must not be modified. */
    JsonNode document();
}
