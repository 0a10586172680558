package io.kvorum.kinds.flowcontrol;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** The validation that FlowSchemas and PriorityLevelConfigurations share. Stateless. */
abstract class FlowControlRules implements KindRules {
    @Override
    public final void checkStatus(ObjectNode object, ValidationErrors problems) {
        Set<String> types = new HashSet<>();
        for (Field condition :
                Field.root(object, problems).get("status", "conditions").items()) {
            Field type = condition.get("type");
            if (!types.add(type.text())) {
                type.duplicate();
            }
            type.require();
        }
    }

    /** The spec of a mandatory object cannot be changed. */
    static void mandatory(Field root, Supplier<List<ObjectNode>> standard) {
        String name = root.get("metadata", "name").text();
        if (StandardFlowControl.isMandatory(name)
                && standard.get().stream()
                        .filter(each -> Tree.text(each, "metadata", "name").equals(name))
                        .anyMatch(each ->
                                !Tree.at(each, "spec").equals(root.get("spec").value()))) {
            root.get("spec").invalid("spec of '%s' must equal the fixed value".formatted(name));
        }
    }
}
