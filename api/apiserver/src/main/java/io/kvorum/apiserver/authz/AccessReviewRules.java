package io.kvorum.apiserver.authz;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldSelector;
import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.selector.MalformedSelector;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validation of the three kinds of access reviews; an invalid review is rejected with 422. Stateless. */
final class AccessReviewRules {
    private static final ValidationPath RESOURCE = ValidationPath.of("spec", "resourceAttributes");
    private static final ValidationPath NON_RESOURCE = ValidationPath.of("spec", "nonResourceAttributes");
    private static final List<String> WITH_VALUES = List.of("In", "NotIn");
    private static final List<String> WITHOUT_VALUES = List.of("Exists", "DoesNotExist");
    /** The metadata fields that a client controls. The server sets or clears the other metadata fields. */
    private static final List<String> CLIENT_METADATA = List.of(
            "name", "generateName", "resourceVersion", "labels", "annotations", "ownerReferences", "finalizers");

    private AccessReviewRules() {}

    static void checkSelf(ObjectNode review) {
        reject(commonProblems(review, "must be empty"));
    }

    static void check(ObjectNode review) {
        ValidationErrors problems = commonProblems(review, "must be empty");
        subject(review.path("spec"), problems);
        reject(problems);
    }

    static void checkLocal(ObjectNode review) {
        ValidationErrors problems = commonProblems(review, "must be empty except for namespace");
        JsonNode spec = review.path("spec");
        subject(spec, problems);
        String namespace = Tree.text(spec, "resourceAttributes", "namespace");
        if (spec.path("resourceAttributes").isObject()
                && !namespace.equals(Tree.text(review, "metadata", "namespace"))) {
            problems.invalid(RESOURCE.field("namespace"), namespace, "must match metadata.namespace");
        }
        if (spec.path("nonResourceAttributes").isObject()) {
            problems.invalid(NON_RESOURCE, spec.path("nonResourceAttributes"), "disallowed on this kind of request");
        }
        reject(problems);
    }

    /** The text for {@code status.evaluationError}; empty when the authorizer understands both selectors. */
    static String ignoredSelectors(ObjectNode review) {
        JsonNode attributes = review.path("spec").path("resourceAttributes");
        List<String> errors = new ArrayList<>();
        if (!isUsable(attributes.path("fieldSelector"), FieldSelector::parse, AccessReviewRules::isFieldTerm)) {
            errors.add("spec.resourceAttributes.fieldSelector ignored due to parse error");
        }
        if (!isUsable(attributes.path("labelSelector"), LabelSelector::parse, AccessReviewRules::hasKnownOperator)) {
            errors.add("spec.resourceAttributes.labelSelector ignored due to parse error");
        }
        return String.join("; ", errors);
    }

    private static boolean isUsable(JsonNode selector, Consumer<String> parser, Predicate<JsonNode> isSupported) {
        try {
            parser.accept(Tree.text(selector, "rawSelector"));
        } catch (MalformedSelector _) {
            return false;
        }
        return selector.path("requirements").valueStream().allMatch(isSupported);
    }

    private static boolean isFieldTerm(JsonNode requirement) {
        return WITH_VALUES.contains(Tree.text(requirement, "operator"))
                && requirement.path("values").size() == 1;
    }

    private static boolean hasKnownOperator(JsonNode requirement) {
        String operator = Tree.text(requirement, "operator");
        return WITH_VALUES.contains(operator) || WITHOUT_VALUES.contains(operator);
    }

    private static ValidationErrors commonProblems(ObjectNode review, String metadataRule) {
        ValidationErrors problems = new ValidationErrors();
        JsonNode resource = review.path("spec").path("resourceAttributes");
        JsonNode nonResource = review.path("spec").path("nonResourceAttributes");
        if (resource.isObject() && nonResource.isObject()) {
            problems.invalid(NON_RESOURCE, nonResource, "cannot be specified in combination with resourceAttributes");
        } else if (!resource.isObject() && !nonResource.isObject()) {
            problems.invalid(RESOURCE, "exactly one of nonResourceAttributes or resourceAttributes must be specified");
        }
        selector(resource, "fieldSelector", problems);
        selector(resource, "labelSelector", problems);
        JsonNode metadata = review.path("metadata");
        if (CLIENT_METADATA.stream()
                .anyMatch(field -> !metadata.path(field).isEmpty()
                        || !Tree.text(metadata, field).isEmpty())) {
            problems.invalid(ValidationPath.of("metadata"), metadataRule);
        }
        return problems;
    }

    private static void subject(JsonNode spec, ValidationErrors problems) {
        if (Tree.text(spec, "user").isEmpty() && spec.path("groups").isEmpty()) {
            problems.invalid(ValidationPath.of("spec", "user"), "", "at least one of user or group must be specified");
        }
    }

    private static void selector(JsonNode attributes, String field, ValidationErrors problems) {
        if (!attributes.path(field).isObject()) {
            return;
        }
        ValidationPath at = RESOURCE.field(field);
        String raw = Tree.text(attributes, field, "rawSelector");
        List<ObjectNode> requirements = Tree.objects(attributes, field, "requirements");
        if (!raw.isEmpty() && !requirements.isEmpty()) {
            problems.invalid(at.field("rawSelector"), raw, "may not specified at the same time as requirements");
        } else if (raw.isEmpty() && requirements.isEmpty()) {
            problems.required(
                    at.field("requirements"),
                    "when %s is specified, requirements or rawSelector is required".formatted(at.path()));
        }
        for (int i = 0; i < requirements.size(); i++) {
            requirement(
                    requirements.get(i),
                    field.equals("labelSelector"),
                    at.field("requirements").index(i),
                    problems);
        }
    }

    /** An unknown operator is valid, because it may come from a newer client. */
    private static void requirement(
            JsonNode requirement, boolean isLabel, ValidationPath at, ValidationErrors problems) {
        String key = Tree.text(requirement, "key");
        String operator = Tree.text(requirement, "operator");
        List<String> values = Tree.texts(requirement, "values");
        if (WITH_VALUES.contains(operator) && values.isEmpty()) {
            problems.required(at.field("values"), "must be specified when `operator` is 'In' or 'NotIn'");
        } else if (WITHOUT_VALUES.contains(operator) && !values.isEmpty()) {
            problems.forbidden(
                    at.field("values"), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
        }
        if (isLabel) {
            problems.invalid(at.field("key"), key, Names.qualified(key));
            for (int i = 0; i < values.size(); i++) {
                problems.invalid(at.field("values").index(i), values.get(i), Names.labelValue(values.get(i)));
            }
        } else if (key.isEmpty()) {
            problems.required(at.field("key"), "must be specified");
        }
    }

    private static void reject(ValidationErrors problems) {
        if (problems.count() > 0) {
            throw ApiException.invalid("", "authorization.k8s.io", "", problems.causes());
        }
    }
}
