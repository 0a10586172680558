package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.DeprecatedNodeLabels;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates StorageClasses. */
final class StorageClassRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field storageClass = Field.root(object, problems);
        ClassRules.driver(storageClass.get("provisioner"));
        ClassRules.parameters(storageClass.get("parameters"), true);
        if (!storageClass.get("reclaimPolicy").isEmpty()) {
            storageClass.get("reclaimPolicy").oneOf(List.of("Delete", "Retain"));
        }
        storageClass.get("volumeBindingMode").oneOf(List.of("Immediate", "WaitForFirstConsumer"));
        // Upstream reports an empty term as a duplicate.
        Set<Map<String, Set<String>>> seen = new HashSet<>(List.of(Map.of()));
        for (Field term : storageClass.get("allowedTopologies").items()) {
            Field expressions = term.get("matchLabelExpressions");
            if (!seen.add(topology(expressions))) {
                problems.duplicate(expressions.place(), "");
            }
        }
    }

    /** Validates the expressions of one term, and returns their values by key. */
    private static Map<String, Set<String>> topology(Field expressions) {
        Map<String, Set<String>> valuesByKey = new HashMap<>();
        for (Field expression : expressions.items()) {
            Set<String> values = new HashSet<>();
            expression.get("values").require();
            for (Field value : expression.get("values").items()) {
                if (!values.add(value.text())) {
                    value.duplicate();
                }
            }
            Field key = expression.get("key");
            key.check(Names::qualified);
            if (valuesByKey.put(key.text(), values) != null) {
                key.duplicate();
            }
        }
        return valuesByKey;
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        ClassRules.forbidUpdates(object, before, List.of("parameters", "provisioner", "reclaimPolicy"), problems);
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        for (Field term : Field.root(object, new ValidationErrors())
                .get("allowedTopologies")
                .items()) {
            for (Field expression : term.get("matchLabelExpressions").items()) {
                DeprecatedNodeLabels.warn(
                        expression.get("key").place(), expression.get("key").text(), warnings);
            }
        }
    }
}
