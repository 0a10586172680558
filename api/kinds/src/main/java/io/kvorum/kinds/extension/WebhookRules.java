package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Validates mutating and validating webhook configurations. Stateless. */
final class WebhookRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Set<String> names = new HashSet<>();
        for (Field webhook : Field.root(object, problems).get("webhooks").items()) {
            webhook(webhook);
            Field name = webhook.get("name");
            if (!name.isEmpty() && !names.add(name.text())) {
                name.duplicate();
            }
        }
    }

    private static void webhook(Field webhook) {
        webhook.get("name").requireAndCheck(name -> {
            List<String> errors = Names.dns1123Subdomain(name);
            return (errors.isEmpty() && name.split("\\.", -1).length < 3)
                    ? List.of("should be a domain with at least three segments separated by dots")
                    : errors;
        });
        webhook.get("rules").items().forEach(MatchRules::rule);
        webhook.get("failurePolicy").oneOfIfPresent(List.of("Fail", "Ignore"));
        webhook.get("reinvocationPolicy").oneOfIfPresent(List.of("IfNeeded", "Never"));
        Field sideEffects = webhook.get("sideEffects");
        if (!sideEffects.isPresent()) {
            sideEffects.required("must specify one of None, NoneOnDryRun");
        }
        sideEffects.oneOfIfPresent(List.of("None", "NoneOnDryRun"));
        Field timeout = webhook.get("timeoutSeconds");
        if (timeout.isPresent() && (timeout.number() < 1 || timeout.number() > 30)) {
            timeout.invalid("the timeout value must be between 1 and 30 seconds");
        }
        MatchRules.selection(webhook);
        WebhookClientRules.check(webhook.get("clientConfig"));
        WebhookClientRules.reviewVersions(webhook.get("admissionReviewVersions"));
        Field conditions = webhook.get("matchConditions");
        if (!conditions.isEmpty()) {
            MatchRules.conditions(conditions);
            PolicyExpressions.conditions(Tree.objects(conditions.value()), conditions.place(), conditions.problems());
        }
    }
}
