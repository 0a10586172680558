package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.MetadataRules;
import tools.jackson.databind.JsonNode;

/** Validates the type and metadata of a resource inside another one ({@code x-kubernetes-embedded-resource}). Stateless. */
final class EmbeddedResources {
    private EmbeddedResources() {}

    static void check(Field resource) {
        if (!resource.value().isObject()) {
            return;
        }
        Field apiVersion = resource.get("apiVersion");
        if (isText(apiVersion) && apiVersion.text().split("/", -1).length > 2) {
            apiVersion.invalid("unexpected GroupVersion string: " + apiVersion.text());
        }
        Field kind = resource.get("kind");
        if (isText(kind)) {
            kind.check(Definition::checkKind);
        }
        resource.get("metadata").ifPresent(EmbeddedResources::metadata);
    }

    private static boolean isText(Field field) {
        if (!field.isPresent()) {
            field.required("");
        } else if (!field.value().isString() || field.isEmpty()) {
            field.invalid(field.isEmpty() ? "must not be empty" : "must be a string");
        }
        return field.value().isString() && !field.isEmpty();
    }

    private static void metadata(Field metadata) {
        if (!metadata.value().isObject()) {
            metadata.invalid("must be an object");
            return;
        }
        metadata.get("name").checkUnlessEmpty(Names::pathSegment);
        metadata.get("generateName").checkUnlessEmpty(prefix -> Names.pathSegment(prefix + "a"));
        metadata.get("namespace").checkUnlessEmpty(Names::dns1123Label);
        metadata.get("generation").notNegative();
        MetadataRules.labels(metadata.get("labels"));
        MetadataRules.annotations(
                metadata.get("annotations").place(),
                Tree.textMap(metadata.value(), "annotations"),
                metadata.problems());
        Field finalizers = metadata.get("finalizers");
        finalizers.items().forEach(each -> each.reportedAt(finalizers).check(Names::qualified));
    }

    /** @throws ApiException 400 if apiVersion, kind or metadata of an embedded resource has the wrong JSON type */
    static void requireTypes(JsonNode schema, Field value) {
        if (Tree.flag(schema, SchemaKeywords.EMBEDDED)) {
            for (String name : SchemaKeywords.OF_RESOURCE) {
                Field field = value.get(name);
                if (field.isPresent()
                        && !(name.equals("metadata")
                                ? field.value().isObject()
                                : field.value().isString())) {
                    throw ApiException.badRequest("%s: must be %s"
                            .formatted(field.place().path(), name.equals("metadata") ? "an object" : "a string"));
                }
            }
        }
        if (schema.isObject()) {
            value.items().forEach(item -> requireTypes(schema.path("items"), item));
            value.value()
                    .propertyNames()
                    .forEach(name -> requireTypes(ValueRules.schemaOfField(schema, name), value.get(name)));
        }
    }
}
