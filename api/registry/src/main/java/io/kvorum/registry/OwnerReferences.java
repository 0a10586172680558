package io.kvorum.registry;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.registry.request.WriteAdmission;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Normalises {@code metadata.ownerReferences}. Stateless. */
final class OwnerReferences {
    private OwnerReferences() {}

    /** Removes, in place, the references that are equal to an earlier one in every field, and warns the client. */
    static void removeDuplicates(ObjectNode object, WriteAdmission gate) {
        if (!(Tree.at(object, "metadata", "ownerReferences") instanceof ArrayNode references)
                || references.size() < 2) {
            return;
        }
        Set<JsonNode> seen = new HashSet<>();
        List<String> duplicates = new ArrayList<>();
        List<JsonNode> all = List.copyOf(references.values());
        references.removeAll();
        for (JsonNode reference : all) {
            if (seen.add(reference)) {
                references.add(reference);
            } else {
                duplicates.add(Tree.text(reference, "uid"));
            }
        }
        if (!duplicates.isEmpty()) {
            gate.warn(
                    ".metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject"
                            + " such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: "
                            + String.join(", ", duplicates));
        }
    }
}
