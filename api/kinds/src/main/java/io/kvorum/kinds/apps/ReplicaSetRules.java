package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates ReplicaSets. Stateless. */
final class ReplicaSetRules extends WorkloadRules {
    ReplicaSetRules() {
        super(
                List.of("replicas", "terminatingReplicas"),
                List.of("fullyLabeledReplicas", "readyReplicas", "availableReplicas"));
    }

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("replicas").notNegative();
        spec.get("minReadySeconds").notNegative();
        selectorAndTemplate(spec, spec.get("template"), "ReplicaSet");
    }
}
