package io.kvorum.registry;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** When an object's {@code metadata.generation} goes up; pure. */
final class Generations {
    private Generations() {}

    /** A Deployment's annotations count because they are copied to its ReplicaSets. */
    static boolean isChanged(ResourceType type, Part part, ObjectNode next, ObjectNode old) {
        boolean countsAnnotations = part == Part.OBJECT && type.id().qualified().equals("deployments.apps");
        return isChanged(next, old)
                || (countsAnnotations
                        && !Tree.at(next, "metadata", "annotations").equals(Tree.at(old, "metadata", "annotations")));
    }

    /** Whether anything but metadata and status differs. */
    static boolean isChanged(ObjectNode next, ObjectNode old) {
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
