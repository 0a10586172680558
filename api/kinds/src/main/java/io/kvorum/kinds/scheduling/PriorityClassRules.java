package io.kvorum.kinds.scheduling;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates PriorityClasses. */
final class PriorityClassRules implements KindRules {
    private static final int MAX_USER_VALUE = 1_000_000_000;
    private static final String RESERVED =
            "priority class names with 'system-' prefix are reserved for system use only. error: ";

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field.root(object, problems).get("preemptionPolicy").requireOneOf(List.of("PreemptLowerPriority", "Never"));
        String name = Tree.text(object, "metadata", "name");
        long value = Tree.number(object, "value");
        Integer systemValue = PriorityClass.SYSTEM_VALUES.get(name);
        ValidationPath at = ValidationPath.of("metadata", "name");
        if (systemValue != null) {
            if (value != systemValue) {
                problems.forbidden(at, RESERVED + "value of %s PriorityClass must be %d".formatted(name, systemValue));
            } else if (Tree.flag(object, "globalDefault")) {
                problems.forbidden(at, RESERVED + "globalDefault of %s PriorityClass must be false".formatted(name));
            }
        } else if (name.startsWith("system-")) {
            problems.forbidden(at, RESERVED + name + " is not a known system priority class");
        } else if (value > MAX_USER_VALUE) {
            problems.forbidden(
                    ValidationPath.of("value"),
                    "maximum allowed value of a user defined priority is " + MAX_USER_VALUE);
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        if (Tree.number(object, "value") != Tree.number(before, "value")) {
            problems.forbidden(ValidationPath.of("value"), "may not be changed in an update.");
        }
    }
}
