package io.kvorum.kinds.core.limits;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.ResourceLists;
import io.kvorum.kinds.pod.ResourceRules;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.node.ObjectNode;

/** Validates ResourceQuotas. */
final class QuotaRules implements KindRules {
    private static final Set<String> OF_PODS =
            Set.of("pods", "cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory");
    /** The standard resources that each scope can limit. */
    private static final Map<String, Set<String>> SCOPES = Map.of(
            "Terminating",
            OF_PODS,
            "NotTerminating",
            OF_PODS,
            "BestEffort",
            Set.of("pods"),
            "NotBestEffort",
            OF_PODS,
            "PriorityClass",
            OF_PODS,
            "CrossNamespacePodAffinity",
            OF_PODS,
            "VolumeAttributesClass",
            Set.of("persistentvolumeclaims", "requests.storage"));

    private static final Set<String> SCOPES_WITH_VALUES = Set.of("PriorityClass", "VolumeAttributesClass");
    private static final List<List<String>> CONFLICTS =
            List.of(List.of("BestEffort", "NotBestEffort"), List.of("Terminating", "NotTerminating"));

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        Field hard = spec.get("hard");
        resources(hard);
        Field scopes = spec.get("scopes");
        scopes(scopes.texts(), scopes, scopes, hard);
        Field expressions = spec.get("scopeSelector", "matchExpressions");
        List<String> selected = expressions.items().stream()
                .map(each -> each.get("scopeName").text())
                .toList();
        scopes(selected, expressions, expressions.get("scopeName"), hard);
        // Upstream reports these without the index.
        expressions.items().forEach(each -> expression(each.reportedAt(expressions)));
    }

    private static void resources(Field resources) {
        resources.entries().forEach((name, amount) -> {
            ResourceRules.name(amount, name);
            if (!name.contains("/") && !ResourceLists.isStandardForQuota(name)) {
                resources.problems().invalid(amount.place(), name, "must be a standard resource for quota");
            }
            ResourceLists.checkQuantity(name, amount);
        });
    }

    private static void scopes(List<String> scopes, Field list, Field name, Field hard) {
        for (String scope : new TreeSet<>(scopes)) {
            Set<String> allowed = SCOPES.get(scope);
            if (allowed == null) {
                list.problems().invalid(name.place(), scope, "unsupported scope");
            } else if (hard.value().propertyNames().stream()
                    .anyMatch(each -> ResourceLists.isStandardForQuota(each) && !allowed.contains(each))) {
                list.invalid("unsupported scope applied to resource");
            }
        }
        if (CONFLICTS.stream().anyMatch(scopes::containsAll)) {
            list.invalid("conflicting scopes");
        }
    }

    private static void expression(Field expression) {
        String scope = expression.get("scopeName").text();
        Field operator = expression.get("operator");
        Field values = expression.get("values");
        if (SCOPES.containsKey(scope) && !SCOPES_WITH_VALUES.contains(scope) && !operator.is("Exists")) {
            operator.invalid(
                    "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating,"
                            + " ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity");
        }
        switch (operator.text()) {
            case "In", "NotIn" -> {
                if (values.isEmpty()) {
                    values.required("must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
                }
            }
            case "Exists", "DoesNotExist" -> {
                if (!values.isEmpty()) {
                    values.invalid("must be no value when `operator` is 'Exists' or 'DoesNotExist' for scope selector");
                }
            }
            default -> operator.invalid("not a valid selector operator");
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field scopes = Field.root(object, problems).get("spec", "scopes");
        if (!Set.copyOf(scopes.texts()).equals(Set.copyOf(Tree.texts(before, "spec", "scopes")))) {
            scopes.invalid(ValidationErrors.IMMUTABLE);
        }
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        resources(status.get("hard"));
        resources(status.get("used"));
    }
}
