package io.kvorum.apimachinery.validation;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates object metadata: names, labels, annotations, owner references and finalizers. */
public final class MetadataRules {
    private static final int MAX_ANNOTATION_BYTES = 256 << 10;
    private static final ValidationPath METADATA = ValidationPath.of("metadata");
    private static final List<String> IMMUTABLE_FIELDS =
            List.of("name", "namespace", "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds");
    private static final List<String> STANDARD_FINALIZERS = List.of("kubernetes", "orphan", "foregroundDeletion");

    private MetadataRules() {}

    /** @param names returns the errors of a name of this kind */
    public static void check(
            ResourceType type, ObjectNode object, Function<String, List<String>> names, ValidationErrors problems) {
        JsonNode metadata = Tree.at(object, "metadata");
        if (isStored(type)) {
            name(names, metadata, problems);
            namespace(type, metadata, problems);
        }
        problems.notNegative(METADATA, metadata, "generation");
        labels(METADATA.field("labels"), Tree.textMap(metadata, "labels"), problems);
        annotations(METADATA.field("annotations"), Tree.textMap(metadata, "annotations"), problems);
        owners(metadata, problems);
        finalizers(Tree.texts(metadata, "finalizers"), problems);
    }

    private static void finalizers(List<String> finalizers, ValidationErrors problems) {
        ValidationPath at = METADATA.field("finalizers");
        finalizers.forEach(finalizer -> problems.invalid(at, finalizer, Names.qualified(finalizer)));
        if (finalizers.contains("orphan") && finalizers.contains("foregroundDeletion")) {
            problems.invalid(at, "finalizer orphan and foregroundDeletion cannot be both set");
        }
    }

    /** Rejects a finalizer that has no domain and is not one of the standard ones. */
    public static void finalizerDomain(Field finalizer) {
        if (!finalizer.text().contains("/") && !STANDARD_FINALIZERS.contains(finalizer.text())) {
            finalizer.invalid("name is neither a standard finalizer name nor is it fully qualified");
        }
    }

    /** Returns true if objects of the type are stored. Reviews, such as TokenReview, are not stored, so they need no name. */
    private static boolean isStored(ResourceType type) {
        return !type.storagePrefix().isEmpty();
    }

    private static void name(Function<String, List<String>> names, JsonNode metadata, ValidationErrors problems) {
        String generateName = Tree.text(metadata, "generateName");
        if (!generateName.isEmpty()) {
            String sample = generateName.length() > 1 && generateName.endsWith("-")
                    ? generateName.substring(0, generateName.length() - 2) + "a"
                    : generateName;
            problems.invalid(METADATA.field("generateName"), generateName, names.apply(sample));
        }
        String name = Tree.text(metadata, "name");
        if (!name.isEmpty()) {
            problems.invalid(METADATA.field("name"), name, names.apply(name));
        } else if (generateName.isEmpty()) {
            problems.required(METADATA.field("name"), "name or generateName is required");
        }
    }

    private static void namespace(ResourceType type, JsonNode metadata, ValidationErrors problems) {
        String namespace = Tree.text(metadata, "namespace");
        ValidationPath at = METADATA.field("namespace");
        if (!type.isNamespaced()) {
            if (!namespace.isEmpty()) {
                problems.forbidden(at, "not allowed on this type");
            }
        } else if (namespace.isEmpty()) {
            problems.required(at);
        } else {
            problems.invalid(at, namespace, Names.dns1123Label(namespace));
        }
    }

    public static void labels(ValidationPath at, SortedMap<String, String> labels, ValidationErrors problems) {
        labels.forEach((key, value) -> {
            problems.invalid(at, key, Names.qualified(key));
            problems.invalid(at, value, Names.labelValue(value));
        });
    }

    public static void labels(Field labels) {
        if (!labels.isEmpty()) {
            labels(labels.place(), Tree.textMap(labels.value()), labels.problems());
        }
    }

    public static void annotations(
            ValidationPath at, SortedMap<String, String> annotations, ValidationErrors problems) {
        long bytes = 0;
        for (Map.Entry<String, String> each : annotations.entrySet()) {
            problems.invalid(at, each.getKey(), Names.qualified(each.getKey().toLowerCase(Locale.ROOT)));
            bytes += each.getKey().getBytes(StandardCharsets.UTF_8).length;
            bytes += each.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > MAX_ANNOTATION_BYTES) {
            problems.tooLong(at, MAX_ANNOTATION_BYTES);
        }
    }

    private static void owners(JsonNode metadata, ValidationErrors problems) {
        ValidationPath at = METADATA.field("ownerReferences");
        List<ObjectNode> owners = Tree.objects(metadata, "ownerReferences");
        for (ObjectNode owner : owners) {
            String apiVersion = Tree.text(owner, "apiVersion");
            String[] parts = apiVersion.split("/", -1);
            if (parts.length > 2 || parts[parts.length - 1].isEmpty()) {
                problems.invalid(at.field("apiVersion"), apiVersion, "version must not be empty");
            }
            for (String field : List.of("kind", "name", "uid")) {
                if (Tree.text(owner, field).isEmpty()) {
                    problems.invalid(at.field(field), "", "must not be empty");
                }
            }
            if (List.of("v1", "/v1").contains(apiVersion)
                    && Tree.text(owner, "kind").equals("Event")) {
                problems.invalid(at, owner, "/v1, Kind=Event is disallowed from being an owner");
            }
        }
        List<ObjectNode> controllers =
                owners.stream().filter(owner -> Tree.flag(owner, "controller")).toList();
        if (controllers.size() > 1) {
            String names = controllers.stream()
                    .map(owner -> Tree.text(owner, "kind") + "/" + Tree.text(owner, "name"))
                    .collect(Collectors.joining(" and "));
            problems.invalid(
                    at,
                    Tree.at(metadata, "ownerReferences"),
                    "Only one reference can have Controller set to true. Found \"true\" in references for " + names);
        }
    }

    public static void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        for (String field : IMMUTABLE_FIELDS) {
            problems.unchanged(
                    METADATA.field(field), Tree.at(object, "metadata", field), Tree.at(before, "metadata", field));
        }
        if (Tree.number(object, "metadata", "generation") < Tree.number(before, "metadata", "generation")) {
            problems.invalid(
                    METADATA.field("generation"),
                    Tree.number(object, "metadata", "generation"),
                    "must not be decremented");
        }
        if (Tree.has(before, "metadata", "deletionTimestamp")) {
            List<String> added = new ArrayList<>(Tree.texts(object, "metadata", "finalizers"));
            added.removeAll(Tree.texts(before, "metadata", "finalizers"));
            if (!added.isEmpty()) {
                problems.forbidden(
                        METADATA.field("finalizers"),
                        "no new finalizers can be added if the object is being deleted, found new finalizers []string{%s}"
                                .formatted(added.stream()
                                        .map(each -> "\"" + each + "\"")
                                        .collect(Collectors.joining(", "))));
            }
        }
    }
}
