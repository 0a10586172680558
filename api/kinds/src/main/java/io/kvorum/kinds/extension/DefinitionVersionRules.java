package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.custom.SchemaDefinition;
import io.kvorum.kinds.custom.rule.FieldPath;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Validates the versions of a CustomResourceDefinition. Stateless. */
final class DefinitionVersionRules {
    private static final List<String> COLUMN_TYPES = List.of("boolean", "date", "integer", "number", "string");
    private static final List<String> COLUMN_FORMATS =
            List.of("byte", "date", "date-time", "double", "float", "int32", "int64", "password");
    private static final int MAX_SELECTABLE_FIELDS = 8;
    private static final int MAX_WARNING_BYTES = 256;

    private DefinitionVersionRules() {}

    static void check(Field spec) {
        Field list = spec.get("versions");
        List<Field> versions = list.items();
        versions.forEach(DefinitionVersionRules::version);
        List<String> names =
                versions.stream().map(each -> each.get("name").text()).toList();
        if (Set.copyOf(names).size() < names.size()) {
            list.problems().invalid(list.place(), String.join(", ", names), "must contain unique version names");
        }
        if (versions.stream().filter(each -> each.get("storage").flag()).count() != 1) {
            list.problems()
                    .invalid(
                            list.place(),
                            String.join(", ", names),
                            "must have exactly one version marked as storage version");
        }
        list.item(0).get("name").reportedAt("spec.version").checkUnlessEmpty(Names::dns1035Label);
        schemas(spec);
        distinct(spec, "subresources", "subresources")
                .forEach(each -> each.get("scale").ifPresent(DefinitionVersionRules::scale));
        distinct(spec, "additionalPrinterColumns", "additionalPrinterColumns")
                .forEach(each -> each.items().forEach(DefinitionVersionRules::column));
        selectableFields(spec);
    }

    /**
     * Returns the named field of each version, or a single field if all versions have the same value. Upstream reports errors in such a
     * shared field directly under spec.
     */
    private static List<Field> distinct(Field spec, String name, String sharedName) {
        List<Field> fields = spec.get("versions").items().stream()
                .map(each -> each.get(name))
                .toList();
        return isShared(spec, name) ? List.of(fields.getFirst().reportedAt(spec.get(sharedName))) : fields;
    }

    private static boolean isShared(Field spec, String name) {
        List<Field> versions = spec.get("versions").items();
        return !versions.isEmpty()
                && versions.stream()
                        .allMatch(each -> each.get(name)
                                .value()
                                .equals(versions.getFirst().get(name).value()));
    }

    private static void version(Field version) {
        version.get("name").check(Names::dns1035Label);
        if (!version.get("schema", "openAPIV3Schema").isPresent()) {
            version.get("schema", "openAPIV3Schema").required("");
        }
        version.get("deprecationWarning").checkIfPresent(text -> {
            if (!version.get("deprecated").flag()) {
                return List.of("can only be set for deprecated versions");
            } else if (text.isEmpty()) {
                return List.of("must not be an empty string");
            } else if (text.getBytes(StandardCharsets.UTF_8).length > MAX_WARNING_BYTES) {
                return List.of("must be <= 256 characters long");
            }
            return text.chars().anyMatch(Character::isISOControl)
                    ? List.of("must only contain printable UTF-8 characters")
                    : List.of();
        });
    }

    private static void schemas(Field spec) {
        List<Field> versions = spec.get("versions").items();
        List<Field> schemas = distinct(spec, "schema", "validation");
        for (int i = 0; i < schemas.size(); i++) {
            boolean hasStatus = (schemas.size() == 1 ? versions : versions.subList(i, i + 1))
                    .stream()
                            .anyMatch(each -> each.get("subresources", "status").isPresent());
            schemas.get(i).get("openAPIV3Schema").ifPresent(schema -> SchemaDefinition.check(schema, hasStatus));
        }
    }

    private static void scale(Field scale) {
        if (scale.get("specReplicasPath").require()) {
            jsonPath(scale.get("specReplicasPath"), ".spec");
        }
        if (scale.get("statusReplicasPath").require()) {
            jsonPath(scale.get("statusReplicasPath"), ".status");
        }
        if (!scale.get("labelSelectorPath").isEmpty()) {
            jsonPath(scale.get("labelSelectorPath"), ".spec", ".status");
        }
    }

    /** @param parents the path must be under one of these; if none are given, any path is allowed */
    private static void jsonPath(Field path, String... parents) {
        if (!path.text().startsWith(".")) {
            path.invalid("must be a simple json path starting with .");
        } else if (parents.length > 0
                && Stream.of(parents).noneMatch(parent -> path.text().startsWith(parent + "."))) {
            path.invalid("should be a json path under " + String.join(" or ", parents));
        }
    }

    private static void column(Field column) {
        column.get("name").require();
        Field type = column.get("type");
        if (type.require() && !COLUMN_TYPES.contains(type.text())) {
            type.invalid("must be one of " + String.join(",", COLUMN_TYPES));
        }
        Field format = column.get("format");
        if (!format.isEmpty() && !COLUMN_FORMATS.contains(format.text())) {
            format.invalid("must be one of " + String.join(",", COLUMN_FORMATS));
        }
        Field path = column.get("jsonPath").reportedAt(column.get("JSONPath"));
        if (path.require()) {
            jsonPath(path);
        }
    }

    /**
     * Validates the selectable fields. Upstream accepts them only if all versions share both the selectable fields and the schema, or
     * share neither.
     */
    private static void selectableFields(Field spec) {
        boolean isConsistent = isShared(spec, "schema") == isShared(spec, "selectableFields");
        List<Field> lists = distinct(spec, "selectableFields", "selectableFields");
        for (int i = 0; i < lists.size(); i++) {
            Field schema = spec.get("versions").item(i).get("schema", "openAPIV3Schema");
            if (lists.get(i).isEmpty()) {
                continue;
            }
            if (isConsistent && schema.isPresent()) {
                selectableFields(lists.get(i), schema.value());
            } else {
                lists.get(i)
                        .invalid(
                                "may only be set with a schema, and must differ between versions if and only if the schema does");
            }
        }
    }

    private static void selectableFields(Field list, JsonNode schema) {
        Set<String> seen = new HashSet<>();
        for (Field item : list.items()) {
            Field path = item.get("jsonPath");
            if (!path.require()) {
                continue;
            }
            Optional<FieldPath> target =
                    FieldPath.of(path.text(), schema).filter(_ -> !path.text().contains("["));
            if (target.isEmpty()) {
                path.invalid("is an invalid path: does not refer to a valid field");
                continue;
            }
            if (target.get().steps().getFirst().name().equals("metadata")) {
                path.invalid("must not point to fields in metadata");
            }
            if (!List.of("string", "boolean", "integer")
                    .contains(Tree.text(target.get().schema(), "type"))) {
                path.invalid(
                        "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.");
            }
            if (!seen.add(path.text())) {
                path.duplicate();
            }
        }
        if (seen.size() > MAX_SELECTABLE_FIELDS) {
            list.problems().tooMany(list.place(), seen.size(), MAX_SELECTABLE_FIELDS);
        }
    }
}
