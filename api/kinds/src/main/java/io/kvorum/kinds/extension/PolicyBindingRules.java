package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Validates the bindings of admission policies. Stateless. */
record PolicyBindingRules(boolean isMutating) implements KindRules {
    @Override
    public void check(ObjectNode binding, ValidationErrors problems) {
        Field spec = Field.root(binding, problems).get("spec");
        spec.get("policyName").requireAndCheck(Names::dns1123Subdomain);
        spec.get("paramRef").ifPresent(PolicyBindingRules::parameters);
        spec.get("matchResources").ifPresent(MatchRules::resources);
        if (!isMutating) {
            actions(spec.get("validationActions"));
        }
    }

    private static void parameters(Field reference) {
        Field name = reference.get("name");
        Field selector = reference.get("selector");
        name.checkUnlessEmpty(Names::pathSegment);
        SelectorRules.labels(selector);
        if (!name.isEmpty() && selector.isPresent()) {
            name.forbidden("name and selector are mutually exclusive");
            selector.forbidden("name and selector are mutually exclusive");
        } else if (name.isEmpty() && !selector.isPresent()) {
            reference.required("one of name or selector must be specified");
        }
        reference.get("parameterNotFoundAction").requireOneOf(List.of("Deny", "Allow"));
    }

    private static void actions(Field actions) {
        Set<String> seen = new HashSet<>();
        for (Field action : actions.items()) {
            action.oneOf(List.of("Audit", "Deny", "Warn"));
            if (!seen.add(action.text())) {
                action.duplicate();
            }
        }
        if (actions.require() && seen.contains("Deny") && seen.contains("Warn")) {
            actions.invalid(
                    "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)");
        }
    }
}
