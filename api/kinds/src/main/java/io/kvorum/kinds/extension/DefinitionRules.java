package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.custom.Definition;
import io.kvorum.kinds.custom.SchemaDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates CustomResourceDefinitions. Stateless. */
final class DefinitionRules implements KindRules {
    private static final String APPROVAL = "api-approved.kubernetes.io";
    private static final String APPROVAL_HELP = "https://github.com/kubernetes/enhancements/pull/1111";

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field root = Field.root(object, problems);
        Field spec = root.get("spec");
        spec.get("group").requireAndCheck(group -> {
            List<String> errors = Names.dns1123Subdomain(group);
            return (errors.isEmpty() && !group.contains("."))
                    ? List.of("should be a domain with at least one dot")
                    : errors;
        });
        spec.get("scope").requireOneOf(List.of("Cluster", "Namespaced"));
        DefinitionVersionRules.check(spec);
        Stream.of("plural", "singular", "kind", "listKind")
                .forEach(name -> spec.get("names", name).require());
        names(spec.get("names"));
        spec.get("conversion").ifPresent(DefinitionRules::conversion);
        preserveUnknownFields(spec);
        storedVersions(
                root.get("status", "storedVersions"), spec.get("versions").items());
    }

    private static void names(Field names) {
        names.get("plural").checkUnlessEmpty(Names::dns1035Label);
        names.get("singular").checkUnlessEmpty(Names::dns1035Label);
        names.get("kind").checkUnlessEmpty(Definition::checkKind);
        names.get("listKind").checkUnlessEmpty(Definition::checkKind);
        names.get("shortNames").items().forEach(each -> each.check(Names::dns1035Label));
        names.get("categories").items().forEach(each -> each.check(Names::dns1035Label));
        if (!names.get("kind").isEmpty()
                && names.get("listKind").is(names.get("kind").text())) {
            names.get("listKind").invalid("kind and listKind may not be the same");
        }
    }

    private static void conversion(Field conversion) {
        conversion.get("strategy").requireOneOf(List.of("None", "Webhook"));
        Field client = conversion.get("webhook", "clientConfig").reportedAt(conversion.get("webhookClientConfig"));
        Field versions = conversion
                .get("webhook", "conversionReviewVersions")
                .reportedAt(conversion.get("conversionReviewVersions"));
        if (conversion.get("strategy").is("Webhook")) {
            if (client.isPresent()) {
                WebhookClientRules.check(client);
            } else {
                client.required("required when strategy is set to Webhook");
            }
            WebhookClientRules.reviewVersions(versions);
            return;
        }
        if (client.isPresent()) {
            client.forbidden("should not be set when strategy is not set to Webhook");
        }
        if (!versions.isEmpty()) {
            versions.forbidden("should not be set when strategy is not set to Webhook");
        }
    }

    private static void preserveUnknownFields(Field spec) {
        Field preserves = spec.get("preserveUnknownFields");
        if (!preserves.flag()) {
            return;
        }
        preserves.invalid(
                "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead");
        if (schemas(spec.value()).anyMatch(SchemaDefinition::hasDefaults)) {
            preserves.invalid("must be false in order to use defaults in the schema");
        }
        if (spec.get("conversion").isPresent()
                && !spec.get("conversion", "strategy").is("None")) {
            spec.get("conversion", "strategy").invalid("must be None if spec.preserveUnknownFields is true");
        }
    }

    private static Stream<JsonNode> schemas(JsonNode spec) {
        return Tree.list(spec, "versions").stream().map(each -> Tree.at(each, "schema", "openAPIV3Schema"));
    }

    private static void storedVersions(Field stored, List<Field> versions) {
        if (stored.isEmpty()) {
            stored.invalid("must have at least one stored version");
            return;
        }
        Set<String> undefined = new HashSet<>(stored.texts());
        for (Field version : versions) {
            if (!undefined.remove(version.get("name").text())
                    && version.get("storage").flag()) {
                stored.invalid(
                        "must have the storage version " + version.get("name").text());
            }
        }
        stored.items().stream()
                .filter(each -> undefined.contains(each.text()))
                .forEach(each -> each.invalid(
                        ("missing from spec.versions; %1$s was previously a storage version, and must remain in"
                                        + " spec.versions until a storage migration ensures no data remains persisted in %1$s and"
                                        + " removes %1$s from status.storedVersions")
                                .formatted(each.text())));
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field root = Field.root(object, problems);
        Field name = root.get("metadata", "name");
        if (!name.isEmpty()
                && !name.is(root.get("spec", "names", "plural").text() + "."
                        + root.get("spec", "group").text())) {
            name.invalid("must be spec.names.plural+\".\"+spec.group");
        }
        approval(root);
    }

    @Override
    public void checkMetadataChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        if (!Tree.text(object, "metadata", "annotations", APPROVAL)
                .equals(Tree.text(before, "metadata", "annotations", APPROVAL))) {
            approval(Field.root(object, problems));
        }
    }

    /** A definition in a group of the Kubernetes project must say whether the project has approved it. */
    private static void approval(Field root) {
        String group = "." + root.get("spec", "group").text();
        if (!group.endsWith(".k8s.io") && !group.endsWith(".kubernetes.io")) {
            return;
        }
        Field approval = root.get("metadata", "annotations").key(APPROVAL);
        String rule = "protected groups must have approval annotation \"" + APPROVAL + "\"";
        if (approval.isEmpty()) {
            approval.required(rule + ", see " + APPROVAL_HELP);
        } else if (!approval.text().startsWith("unapproved") && !approval.text().matches("[a-z]+://[^/]+.*")) {
            approval.invalid(
                    rule + " with either a URL or a reason starting with \"unapproved\", see " + APPROVAL_HELP);
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("group").unchanged(Tree.at(before, "spec", "group"));
        spec.get("names", "plural").unchanged(Tree.at(before, "spec", "names", "plural"));
        if (new Definition(before).is("Established")) {
            spec.get("scope").unchanged(Tree.at(before, "spec", "scope"));
            spec.get("names", "kind").unchanged(Tree.at(before, "spec", "names", "kind"));
        }
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        names(Field.root(object, problems).get("status", "acceptedNames"));
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        Set<String> formats = unknownFormats(object);
        if (before != null && !formats.isEmpty()) {
            formats.removeAll(unknownFormats(before));
        }
        formats.forEach(format -> warnings.add("unrecognized format \"%s\"".formatted(format)));
    }

    private static Set<String> unknownFormats(ObjectNode definition) {
        return schemas(definition.path("spec"))
                .flatMap(schema -> SchemaDefinition.unknownFormats(schema).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
