package io.kvorum.kinds.rbac;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates Roles and ClusterRoles. */
final class RoleRules implements KindRules {
    private final boolean isNamespaced;

    RoleRules(boolean isNamespaced) {
        this.isNamespaced = isNamespaced;
    }

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        List<ObjectNode> rules = Tree.objects(object, "rules");
        for (int i = 0; i < rules.size(); i++) {
            rule(rules.get(i), ValidationPath.of("rules").index(i), problems);
        }
        Field.root(object, problems)
                .get("aggregationRule")
                .ifPresent(rule -> aggregation(rule.get("clusterRoleSelectors")));
    }

    private static void aggregation(Field selectors) {
        if (selectors.isEmpty()) {
            selectors.required("at least one clusterRoleSelector required if aggregationRule is non-nil");
        }
        for (Field selector : selectors.items()) {
            int before = selector.problems().count();
            SelectorRules.labels(selector);
            if (selector.problems().count() > before) {
                selector.invalid("invalid label selector.");
            }
        }
    }

    private void rule(ObjectNode rule, ValidationPath at, ValidationErrors problems) {
        if (isEmpty(rule, "verbs")) {
            problems.required(at.field("verbs"), "verbs must contain at least one value");
        }
        JsonNode urls = Tree.at(rule, "nonResourceURLs");
        if (!urls.isEmpty()) {
            ValidationPath here = at.field("nonResourceURLs");
            if (isNamespaced) {
                problems.invalid(here, urls, "namespaced rules cannot apply to non-resource URLs");
            }
            if (!isEmpty(rule, "apiGroups") || !isEmpty(rule, "resources") || !isEmpty(rule, "resourceNames")) {
                problems.invalid(here, urls, "rules cannot apply to both regular resources and non-resource URLs");
            }
            return;
        }
        if (isEmpty(rule, "apiGroups")) {
            problems.required(at.field("apiGroups"), "resource rules must supply at least one api group");
        }
        if (isEmpty(rule, "resources")) {
            problems.required(at.field("resources"), "resource rules must supply at least one resource");
        }
    }

    private static boolean isEmpty(ObjectNode rule, String field) {
        return Tree.at(rule, field).isEmpty();
    }
}
