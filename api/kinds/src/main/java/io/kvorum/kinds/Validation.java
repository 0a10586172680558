package io.kvorum.kinds;

import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.SchemaRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates objects before they are stored: metadata, schema, and the rules of their kind. Thread-safe. */
public final class Validation {
    /** The API groups whose finalizers need a domain. In other groups, and in custom resources, a finalizer may be any qualified name. */
    private static final Set<String> GROUPS_WITH_FINALIZER_DOMAINS = Set.of(
            "",
            "apps",
            "autoscaling",
            "batch",
            "certificates.k8s.io",
            "discovery.k8s.io",
            "events.k8s.io",
            "flowcontrol.apiserver.k8s.io",
            "networking.k8s.io",
            "rbac.authorization.k8s.io",
            "resource.k8s.io",
            "scheduling.k8s.io",
            "storage.k8s.io");

    private final SchemaRules schema;

    public Validation(Catalogue catalogue) {
        this.schema = new SchemaRules(catalogue);
    }

    /** Returns the validation errors of a new object. */
    public List<Cause> create(ResourceType type, Kind kind, ObjectNode object) {
        ValidationErrors problems = new ValidationErrors();
        if (!hasMinimalMetadataRules(type)) {
            checkMetadata(type, kind, object, problems);
        }
        kind.rules().checkNew(object, problems);
        checkContent(type, kind, object, problems);
        AddressNotation.check(kind, object, null, problems);
        kind.rules().checkExpressions(object, null, problems);
        if (hasMinimalMetadataRules(type) && problems.count() == 0) {
            checkMetadata(type, kind, object, problems);
        }
        return problems.causes();
    }

    /**
     * Returns the validation errors of an update. Only changed values are rejected: another release may have stored an invalid value,
     * and the rest of that object must remain updatable.
     */
    public List<Cause> update(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        ValidationErrors problems = metadata(type, kind, object, before);
        if (!content(type, object).equals(content(type, before))) {
            kind.rules().checkChange(object, before, problems);
            checkFixedFields(kind, object, before, problems);
            addNew(object, before, (each, found) -> checkContent(type, kind, each, found), problems);
            AddressNotation.check(kind, object, before, problems);
            kind.rules().checkExpressions(object, before, problems);
        } else if (!Tree.at(object, "metadata", "annotations").equals(Tree.at(before, "metadata", "annotations"))) {
            // Some kinds have rules for their annotations.
            addNew(object, before, kind.rules()::check, problems);
        }
        return problems.causes();
    }

    private static ValidationErrors metadata(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        ValidationErrors problems = new ValidationErrors();
        addNew(object, before, (each, found) -> checkMetadata(type, kind, each, found), problems);
        MetadataRules.checkChange(object, before, problems);
        kind.rules().checkMetadataChange(object, before, problems);
        return problems;
    }

    private static void addNew(
            ObjectNode object,
            ObjectNode before,
            BiConsumer<ObjectNode, ValidationErrors> rules,
            ValidationErrors problems) {
        ValidationErrors found = new ValidationErrors();
        rules.accept(object, found);
        if (found.count() > 0) {
            ValidationErrors known = new ValidationErrors();
            rules.accept(before, known);
            found.removeAll(known);
        }
        problems.addAll(found);
    }

    /** A status that is not a subresource is treated like any other field. */
    private static ObjectNode content(ResourceType type, ObjectNode object) {
        ObjectNode content = Tree.object();
        content.setAll(object);
        content.remove(List.of("metadata", "kind", "apiVersion"));
        if (type.hasStatus()) {
            content.remove("status");
        }
        return content;
    }

    private static void checkFixedFields(Kind kind, ObjectNode object, ObjectNode before, ValidationErrors problems) {
        for (String field : kind.fixedFields()) {
            String[] path = field.split("\\.");
            problems.unchanged(new ValidationPath(field), Tree.at(object, path), Tree.at(before, path));
        }
    }

    /** Returns the validation errors of a subresource update that changes part of the spec. */
    public List<Cause> updateOfSpec(
            ResourceType type, Kind kind, String subresource, ObjectNode object, ObjectNode before) {
        ValidationErrors problems = metadata(type, kind, object, before);
        kind.rules().checkPart(subresource, object, before, problems);
        addNew(object, before, (each, found) -> checkContent(type, kind, each, found), problems);
        kind.rules().checkExpressions(object, before, problems);
        return problems.causes();
    }

    /** Returns the validation errors of a status update, including its metadata changes. */
    public List<Cause> updateOfStatus(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        ValidationErrors problems = metadata(type, kind, object, before);
        if (!Tree.at(object, "status").equals(Tree.at(before, "status"))) {
            kind.rules().checkStatusChange(object, before, problems);
            addNew(object, before, kind.rules()::checkStatus, problems);
            AddressNotation.check(kind, object, before, problems);
            kind.rules().checkExpressions(object, before, problems);
        }
        return problems.causes();
    }

    /** Returns the validation errors of the metadata, for updates of other subresources. */
    public List<Cause> updateOfPart(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        return metadata(type, kind, object, before).causes();
    }

    private void checkContent(ResourceType type, Kind kind, ObjectNode object, ValidationErrors problems) {
        if (!kind.traits().contains(Trait.VALIDATED_BY_RULES)) {
            schema.check(type.schema(), object, problems);
        }
        kind.rules().check(object, problems);
    }

    private static void checkMetadata(ResourceType type, Kind kind, ObjectNode object, ValidationErrors problems) {
        MetadataRules.check(type, object, kind::checkName, problems);
        if (GROUPS_WITH_FINALIZER_DOMAINS.contains(type.id().group()) && !hasMinimalMetadataRules(type)) {
            Field.root(object, problems).get("metadata", "finalizers").items().forEach(MetadataRules::finalizerDomain);
        }
    }

    /** Returns true for the kinds whose metadata upstream validates only if the rest of a new object is valid. */
    private static boolean hasMinimalMetadataRules(ResourceType type) {
        return type.id().group().isEmpty()
                ? type.kind().equals("Event")
                : type.id().group().equals("policy");
    }

    /**
     * Returns the warnings for a valid write.
     *
     * @param subresource empty for the object itself
     * @param before null for a new object
     */
    public static List<String> warnings(Kind kind, String subresource, ObjectNode object, @Nullable ObjectNode before) {
        List<String> warnings = new ArrayList<>();
        if (subresource.isEmpty()) {
            warnings.addAll(AddressNotation.warnings(kind, object));
            kind.rules().warn(object, before, warnings);
        } else if (subresource.equals("status") && before != null) {
            kind.rules().warnOfStatus(object, before, warnings);
        }
        return warnings;
    }
}
