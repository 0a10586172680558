package io.kvorum.kinds;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Warnings for selectors that use deprecated node labels. Thread-safe. */
public final class DeprecatedNodeLabels {
    private static final Map<String, String> ADVICE = Map.of(
            "beta.kubernetes.io/arch", "deprecated since v1.14; use \"kubernetes.io/arch\" instead",
            "beta.kubernetes.io/os", "deprecated since v1.14; use \"kubernetes.io/os\" instead",
            "beta.kubernetes.io/instance-type",
                    "deprecated since v1.17; use \"node.kubernetes.io/instance-type\" instead",
            "failure-domain.beta.kubernetes.io/region",
                    "deprecated since v1.17; use \"topology.kubernetes.io/region\" instead",
            "failure-domain.beta.kubernetes.io/zone",
                    "deprecated since v1.17; use \"topology.kubernetes.io/zone\" instead",
            "node-role.kubernetes.io/master", "use \"node-role.kubernetes.io/control-plane\" instead");

    private DeprecatedNodeLabels() {}

    public static void warn(ValidationPath at, String label, List<String> warnings) {
        if (ADVICE.containsKey(label)) {
            warnings.add(at.path() + ": " + ADVICE.get(label));
        }
    }

    /** Warns of the keys in the {@code matchExpressions} of a node selector term. */
    public static void warnOfTerm(JsonNode term, ValidationPath termPlace, List<String> warnings) {
        JsonNode requirements = Tree.at(term, "matchExpressions");
        ValidationPath at = termPlace.field("matchExpressions");
        for (int i = 0; i < requirements.size(); i++) {
            String label = Tree.text(requirements.path(i), "key");
            if (ADVICE.containsKey(label)) {
                warnings.add("%s: %s is %s".formatted(at.index(i).field("key").path(), label, ADVICE.get(label)));
            }
        }
    }

    public static void warnOfSelector(JsonNode selector, ValidationPath at, List<String> warnings) {
        warnOfTerm(selector, at, warnings);
        Tree.at(selector, "matchLabels")
                .propertyNames()
                .forEach(label -> warn(at.fields("matchLabels", label), label, warnings));
    }
}
