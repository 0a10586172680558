package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.tree.Tree;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import tools.jackson.databind.node.ObjectNode;

/** Sets the conditions that the API server itself maintains. Stateless. */
final class Conditions {
    private Conditions() {}

    /**
     * Sets a condition in the status and returns it, without reason and message. An existing condition keeps its position in the list,
     * and keeps its transition time if its value is unchanged.
     */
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
