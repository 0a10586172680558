package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates ReplicationControllers, whose selector is a mutable map of labels. Stateless. */
final class ReplicationControllerRules extends WorkloadRules {
    ReplicationControllerRules() {
        super(List.of("replicas"), List.of("fullyLabeledReplicas", "readyReplicas", "availableReplicas"));
    }

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("replicas").notNegative();
        spec.get("minReadySeconds").notNegative();
        spec.get("selector").require();
        Field template = spec.get("template");
        if (!template.isPresent()) {
            template.required("");
            return;
        }
        Field labels = template.get("metadata", "labels");
        if (!Tree.textMap(labels.value())
                .entrySet()
                .containsAll(Tree.textMap(spec.value(), "selector").entrySet())) {
            labels.invalid("`selector` does not match template `labels`");
        }
        TemplateRules.longRunning(template, "ReplicationController");
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {}
}
