package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ConditionRules;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.cel.FieldNames;
import io.kvorum.kinds.custom.Definition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Validates mutating and validating admission policies. Stateless. */
record AdmissionPolicyRules(boolean isMutating) implements KindRules {
    private static final Pattern IDENTIFIER = Pattern.compile("[_a-zA-Z][_a-zA-Z0-9]*");
    private static final int MAX_AUDIT_ANNOTATIONS = 20;
    private static final int MAX_VALUE_EXPRESSION_BYTES = 5 * 1024;

    @Override
    public void check(ObjectNode policy, ValidationErrors problems) {
        Field spec = Field.root(policy, problems).get("spec");
        spec.get("failurePolicy").oneOfIfPresent(List.of("Fail", "Ignore"));
        spec.get("paramKind").ifPresent(AdmissionPolicyRules::parameterKind);
        Field constraints = spec.get("matchConstraints");
        if (constraints.isPresent()) {
            MatchRules.resources(constraints);
            constraints.get("resourceRules").require();
        } else {
            constraints.required("");
        }
        MatchRules.conditions(spec.get("matchConditions"));
        spec.get("variables").items().forEach(variable -> variableName(variable.get("name")));
        if (isMutating) {
            mutations(spec);
        } else {
            validations(spec);
            auditAnnotations(spec.get("auditAnnotations"), Tree.text(policy, "metadata", "name"));
        }
        PolicyExpressions.of(policy, problems);
    }

    private static void parameterKind(Field parameters) {
        parameters.get("apiVersion").requireAndCheck(apiVersion -> {
            String[] parts = apiVersion.split("/", -1);
            if (parts.length > 2) {
                return List.of("unexpected GroupVersion string: " + apiVersion);
            }
            List<String> errors = new ArrayList<>(Names.dns1035Label(parts[parts.length - 1]));
            if (parts.length == 2 && !parts[0].isEmpty()) {
                errors.addAll(Names.dns1123Subdomain(parts[0]));
            }
            return errors;
        });
        parameters.get("kind").requireAndCheck(Definition::checkKind);
    }

    private static void variableName(Field name) {
        if (name.text().isBlank()) {
            name.required("name is not specified");
        } else if (!IDENTIFIER.matcher(name.text()).matches() || FieldNames.isReserved(name.text())) {
            name.invalid("must be a valid CEL identifier");
        }
    }

    private static void mutations(Field spec) {
        if (spec.get("mutations").isEmpty()) {
            spec.get("mutations").required("mutations must contain at least one item");
        }
        spec.get("mutations")
                .items()
                .forEach(each -> each.get("patchType").requireOneOf(List.of("ApplyConfiguration", "JSONPatch")));
        spec.get("reinvocationPolicy").oneOfIfPresent(List.of("IfNeeded", "Never"));
    }

    private static void validations(Field spec) {
        if (spec.get("validations").isEmpty() && spec.get("auditAnnotations").isEmpty()) {
            spec.get("validations").required("validations or auditAnnotations must contain at least one item");
            spec.get("auditAnnotations").required("validations or auditAnnotations must contain at least one item");
        }
        for (Field validation : spec.get("validations").items()) {
            Field message = validation.get("message");
            for (Field text : List.of(message, validation.get("messageExpression"))) {
                if (!text.isEmpty() && text.text().isBlank()) {
                    text.invalid("must be non-empty if specified");
                }
            }
            if (message.text().strip().lines().count() > 1) {
                message.invalid("must not contain line breaks");
            }
            validation.get("reason").oneOfIfPresent(List.of("Forbidden", "Invalid", "RequestEntityTooLarge"));
        }
    }

    /** Validates the audit annotations. The audit log shows each key with the policy's name as its prefix. */
    private static void auditAnnotations(Field annotations, String policyName) {
        if (annotations.size() > MAX_AUDIT_ANNOTATIONS) {
            annotations.invalid("must not have more than %d auditAnnotations".formatted(MAX_AUDIT_ANNOTATIONS));
        }
        Set<String> keys = new HashSet<>();
        for (Field annotation : annotations.items()) {
            Field key = annotation.get("key");
            key.check(text -> policyName.isEmpty()
                    ? List.of("requires metadata.name be non-empty")
                    : Names.qualified(policyName + "/" + text));
            if (!keys.add(key.text())) {
                key.duplicate();
            }
            Field expression = annotation.get("valueExpression");
            if (expression.text().strip().getBytes(StandardCharsets.UTF_8).length > MAX_VALUE_EXPRESSION_BYTES) {
                expression.required("must not exceed %d bytes in length".formatted(MAX_VALUE_EXPRESSION_BYTES));
            }
        }
    }

    @Override
    public void checkStatus(ObjectNode policy, ValidationErrors problems) {
        Field status = Field.root(policy, problems).get("status");
        for (Field warning : status.get("typeChecking", "expressionWarnings").items()) {
            warning.get("warning").require();
            warning.get("fieldRef").require();
        }
        ConditionRules.check(status.get("conditions"));
    }
}
