package io.kvorum.registry;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.registry.request.WriteScope;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Decides when {@code metadata.generation} is incremented. Stateless. */
final class Generations {
    private static final Map<String, String> COUNTED_METADATA =
            Map.of("deployments.apps", "annotations", "endpointslices.discovery.k8s.io", "labels");

    private Generations() {}

    /** Whether the content differs, or the part of the metadata that counts as content for the kind. */
    static boolean isChanged(ResourceType type, WriteScope part, ObjectNode next, ObjectNode old) {
        String counted =
                part == WriteScope.OBJECT ? COUNTED_METADATA.get(type.id().qualified()) : null;
        return isChanged(next, old)
                || (counted != null && !Tree.at(next, "metadata", counted).equals(Tree.at(old, "metadata", counted)));
    }

    /** Returns true if anything other than metadata and status differs. */
    private static boolean isChanged(ObjectNode next, ObjectNode old) {
        return !intent(next).equals(intent(old));
    }

    private static JsonNode intent(ObjectNode object) {
        ObjectNode intent = object.objectNode();
        object.forEachEntry((name, value) -> {
            if (!name.equals("metadata")
                    && !name.equals("status")
                    && !name.equals("kind")
                    && !name.equals("apiVersion")) {
                intent.set(name, value);
            }
        });
        return intent;
    }
}
