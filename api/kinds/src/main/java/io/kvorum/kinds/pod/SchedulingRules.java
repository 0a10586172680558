package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Validates affinities, topology spread constraints and tolerations. Stateless. */
public final class SchedulingRules {
    static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
    static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
    private static final List<String> INCLUSION_POLICIES = List.of("Honor", "Ignore");

    private SchedulingRules() {}

    static void check(Field spec) {
        MetadataRules.labels(spec.get("nodeSelector"));
        spec.get("affinity", "nodeAffinity", REQUIRED).ifPresent(SelectorRules::nodeSelector);
        for (Field preferred : spec.get("affinity", "nodeAffinity", PREFERRED).items()) {
            weight(preferred.get("weight"));
            Field term = preferred.get("preference");
            SelectorRules.preferredNodes(term.value(), term.place(), term.problems());
        }
        for (String kind : List.of("podAffinity", "podAntiAffinity")) {
            spec.get("affinity", kind, PREFERRED).items().forEach(preferred -> weight(preferred.get("weight")));
        }
        podAffinityTerms(spec).forEach(SchedulingRules::podAffinityTerm);
        spread(spec.get("topologySpreadConstraints"));
        spec.get("tolerations").items().forEach(SchedulingRules::toleration);
    }

    /** Returns the required and preferred terms of pod affinity and anti-affinity. */
    static List<Field> podAffinityTerms(Field spec) {
        List<Field> terms = new ArrayList<>();
        for (String kind : List.of("podAffinity", "podAntiAffinity")) {
            terms.addAll(spec.get("affinity", kind, REQUIRED).items());
            spec.get("affinity", kind, PREFERRED)
                    .items()
                    .forEach(preferred -> terms.add(preferred.get("podAffinityTerm")));
        }
        return terms;
    }

    private static void weight(Field weight) {
        if (weight.number() < 1 || weight.number() > 100) {
            weight.problems().invalid(weight.place(), weight.number(), "must be in the range 1-100");
        }
    }

    private static void podAffinityTerm(Field term) {
        SelectorRules.labels(term.get("labelSelector"));
        SelectorRules.labels(term.get("namespaceSelector"));
        term.get("namespaces")
                .items()
                .forEach(name -> name.reportedAt(term.get("namespace")).check(Names::dns1123Label));
        labelKeys(term);
        Field key = term.get("topologyKey");
        if (key.isEmpty()) {
            key.required("can not be empty");
        }
        key.check(Names::qualified);
    }

    private static void labelKeys(Field holder) {
        Field selector = holder.get("labelSelector");
        for (Field keys : List.of(holder.get("matchLabelKeys"), holder.get("mismatchLabelKeys"))) {
            if (selector.isPresent()) {
                keys.items().forEach(key -> key.check(Names::qualified));
            } else if (!keys.isEmpty()) {
                keys.forbidden("must not be specified when labelSelector is not set");
            }
        }
        List<Field> keys = holder.get("matchLabelKeys").items();
        Set<String> repeated = repeatedKeys(selector);
        Set<String> mismatched = new HashSet<>(holder.get("mismatchLabelKeys").texts());
        for (int i = keys.size() - 1; i >= 0; i--) {
            if (repeated.remove(keys.get(i).text())) {
                keys.get(i).reportedAt(holder.item(i)).invalid("exists in both matchLabelKeys and labelSelector");
            }
            if (mismatched.contains(keys.get(i).text())) {
                keys.get(i).invalid("exists in both matchLabelKeys and mismatchLabelKeys");
            }
        }
    }

    /** A pod's selector has each of its label keys once, because they are merged into it at creation. */
    private static Set<String> repeatedKeys(Field selector) {
        Set<String> seen = new HashSet<>(selector.get("matchLabels").value().propertyNames());
        Set<String> repeated = new HashSet<>();
        for (Field expression : selector.get("matchExpressions").items()) {
            if (!seen.add(expression.get("key").text())) {
                repeated.add(expression.get("key").text());
            }
        }
        return repeated;
    }

    private static void spread(Field constraints) {
        Map<String, Field> earlier = new HashMap<>();
        for (Field constraint : constraints.items()) {
            positive(constraint.get("maxSkew"));
            if (constraint.get("topologyKey").isEmpty()) {
                constraint.get("topologyKey").required("can not be empty");
            }
            Field action = constraint.get("whenUnsatisfiable");
            action.oneOf(List.of("DoNotSchedule", "ScheduleAnyway"));
            String pair = "{%s, %s}".formatted(constraint.get("topologyKey").text(), action.text());
            Field same = earlier.put(pair, constraint);
            if (same != null) {
                same.problems().duplicate(same.place().field("{topologyKey, whenUnsatisfiable}"), pair);
            }
            Field minDomains = constraint.get("minDomains");
            minDomains.ifPresent(SchedulingRules::positive);
            if (minDomains.isPresent() && !action.is("DoNotSchedule")) {
                minDomains.invalid("can only use minDomains if whenUnsatisfiable=DoNotSchedule, not " + action.text());
            }
            constraint.get("nodeAffinityPolicy").oneOfIfPresent(INCLUSION_POLICIES);
            constraint.get("nodeTaintsPolicy").oneOfIfPresent(INCLUSION_POLICIES);
            labelKeys(constraint);
            SelectorRules.labels(constraint.get("labelSelector"));
        }
    }

    private static void positive(Field number) {
        if (number.number() <= 0) {
            number.problems().invalid(number.place(), number.number(), "must be greater than zero");
        }
    }

    public static void tolerations(JsonNode list, ValidationPath at, ValidationErrors problems) {
        Field.of(list, at, problems).items().forEach(SchedulingRules::toleration);
    }

    private static void toleration(Field toleration) {
        Field operator = toleration.get("operator");
        Field effect = toleration.get("effect");
        toleration.get("key").checkUnlessEmpty(Names::qualified);
        if (toleration.get("key").isEmpty() && !operator.is("Exists")) {
            operator.invalid(
                    "operator must be Exists when `key` is empty, which means \"match all values and all keys\"");
        }
        if (toleration.get("tolerationSeconds").isPresent() && !effect.is("NoExecute")) {
            effect.invalid("effect must be 'NoExecute' when `tolerationSeconds` is set");
        }
        Field value = toleration.get("value").reportedAt(operator);
        switch (operator.text()) {
            case "", "Equal" -> value.check(Names::labelValue);
            case "Exists" -> value.checkUnlessEmpty(_ -> List.of("value must be empty when `operator` is 'Exists'"));
            default -> operator.oneOf(List.of("Equal", "Exists"));
        }
        if (!effect.isEmpty()) {
            effect.oneOf(List.of("NoSchedule", "PreferNoSchedule", "NoExecute"));
        }
    }
}
