package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.tree.Tree;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import tools.jackson.databind.node.ObjectNode;

/** Sets the conditions that the API server itself maintains. Stateless. */
final class Conditions {
    private Conditions() {}

    /** Returns the condition without reason and message. It keeps its position, and its transition time while its value is the same. */
    static ObjectNode set(ObjectNode status, String type, String value, Instant now) {
        ObjectNode condition = Tree.objects(status, "conditions").stream()
                .filter(each -> Tree.text(each, "type").equals(type))
                .findFirst()
                .orElseGet(
                        () -> status.withArrayProperty("conditions").addObject().put("type", type));
        if (!Tree.text(condition, "status").equals(value)) {
            condition
                    .put("status", value)
                    .put(
                            "lastTransitionTime",
                            now.truncatedTo(ChronoUnit.SECONDS).toString());
        }
        return condition.retain("type", "status", "lastTransitionTime");
    }
}
