package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.type.ResourceType.Subresource;
import io.kvorum.apimachinery.type.VersionPriority;
import io.kvorum.kinds.CustomResource;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.VersionConversion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A validated CustomResourceDefinition and the resources that it defines. Immutable. */
public final class Definition {
    private static final List<String> VERBS =
            List.of("delete", "deletecollection", "get", "list", "patch", "create", "update", "watch");
    private static final List<String> OF_PART = List.of("get", "patch", "update");

    /** The implicit schema of definitions that were created before schemas were required. */
    private static final JsonNode ALL_FIELDS =
            Tree.object().put("type", "object").put("x-kubernetes-preserve-unknown-fields", true);

    /** For this many store revisions after a definition changes, an API server may still write objects with the earlier schema. */
    private static final long PROPAGATION_REVISIONS = 1000;

    private final ObjectNode tree;
    private final JsonNode spec;

    /** @param tree must not be modified afterwards; its {@linkplain #outline outline} is sufficient */
    public Definition(ObjectNode tree) {
        this.tree = tree;
        this.spec = Tree.at(tree, "spec");
    }

    /** Removes, in place, the large and rarely needed parts: schemas and client-written metadata. */
    public static ObjectNode outline(ObjectNode tree) {
        Tree.objectAt(tree, "metadata").ifPresent(metadata -> metadata.remove(List.of("annotations", "managedFields")));
        Tree.objects(tree, "spec", "versions").forEach(version -> version.remove("schema"));
        return tree;
    }

    /** Validates the name of a kind. */
    public static List<String> checkKind(String kind) {
        return Names.dns1035Label(kind.toLowerCase(Locale.ROOT)).stream()
                .map(error -> "may have mixed case, but should otherwise match: " + error)
                .toList();
    }

    /** Returns the definition as JSON, which the caller must not modify. */
    public ObjectNode tree() {
        return tree;
    }

    public String name() {
        return Tree.text(tree, "metadata", "name");
    }

    /** Returns a value that changes whenever the CRD's resources change. */
    public String revision() {
        return Tree.text(tree, "metadata", "uid") + "/" + Tree.number(tree, "metadata", "generation");
    }

    public boolean isBeingDeleted() {
        return Tree.has(tree, "metadata", "deletionTimestamp");
    }

    public String group() {
        return Tree.text(spec, "group");
    }

    /** Returns the requested names: plural, singular, kind and the others. */
    public JsonNode names() {
        return Tree.at(spec, "names");
    }

    public boolean is(String condition) {
        return Tree.objects(tree, "status", "conditions").stream()
                .anyMatch(each -> Tree.text(each, "type").equals(condition)
                        && Tree.text(each, "status").equals("True"));
    }

    /** Returns the conversion settings. */
    public JsonNode conversion() {
        return Tree.at(spec, "conversion");
    }

    public boolean hasConverter() {
        return Tree.text(conversion(), "strategy").equals("Webhook");
    }

    /**
     * Returns one resource per served version.
     *
     * @param converter called only if the definition {@linkplain #hasConverter has one}
     */
    public List<CustomResource> resources(RegexCache patterns, ObjectConverter converter) {
        return resources(patterns, converter, () -> tree);
    }

    /**
     * Like {@link #resources(Patterns, ObjectConverter)}, for an outline.
     *
     * @param whole supplies the full definition whenever a schema is compiled; must be thread-safe
     */
    public List<CustomResource> resources(RegexCache patterns, ObjectConverter converter, Supplier<JsonNode> whole) {
        Map<String, VersionSchema> schemas = new HashMap<>();
        for (ObjectNode version : Tree.objects(spec, "versions")) {
            schemas.put(
                    Tree.text(version, "name"),
                    new VersionSchema(() -> compile(type(version), version, whole.get(), patterns)));
        }
        Function<ResourceType, VersionConversion> conversion = served -> new SchemaConversion(
                hasConverter() ? new WebhookConversion(served, converter) : new VersionConversion.OfApiVersion(served),
                schemas,
                currentFrom());
        List<CustomResource> resources = new ArrayList<>();
        for (ObjectNode version : Tree.objects(spec, "versions")) {
            if (Tree.flag(version, "served")) {
                VersionSchema schema = Objects.requireNonNull(schemas.get(Tree.text(version, "name")));
                ResourceType type = type(version);
                Kind kind = new CustomKind(
                        version, schema, deprecation(version), conversion, isBeingDeleted() ? type.id() : null);
                resources.add(new CustomResource(type, () -> schemas(type, schema), kind, revision()));
            }
        }
        return resources;
    }

    /** A version that was just removed has an open schema, so that the OpenAPI documents can still be built. */
    private static Map<String, ObjectSchema> schemas(ResourceType type, VersionSchema schema) {
        try {
            return schema.get().schemas();
        } catch (ApiException removed) {
            return SchemaCompiler.compile(type.schema(), ALL_FIELDS);
        }
    }

    private long currentFrom() {
        String resourceVersion = Tree.text(tree, "metadata", "resourceVersion");
        boolean hasChanged = Tree.number(tree, "metadata", "generation") > 1 && !resourceVersion.isEmpty();
        return hasChanged ? Long.parseLong(resourceVersion) + PROPAGATION_REVISIONS : 0;
    }

    /**
     * Returns the deprecation warning of a version. The default warning recommends the newest served version that is not deprecated, if
     * that version is newer than the given one.
     */
    private Optional<String> deprecation(ObjectNode version) {
        if (!Tree.flag(version, "deprecated")) {
            return Optional.empty();
        }
        if (Tree.has(version, "deprecationWarning")) {
            return Optional.of(Tree.text(version, "deprecationWarning"));
        }
        String name = Tree.text(version, "name");
        String kind = Tree.text(names(), "kind");
        String advice = Tree.objects(spec, "versions").stream()
                .filter(each -> Tree.flag(each, "served") && !Tree.flag(each, "deprecated"))
                .map(each -> Tree.text(each, "name"))
                .filter(other -> VersionPriority.PREFERRED_FIRST.compare(other, name) < 0)
                .min(VersionPriority.PREFERRED_FIRST)
                .map(newest -> "; use %s/%s %s".formatted(group(), newest, kind))
                .orElse("");
        return Optional.of("%s/%s %s is deprecated%s".formatted(group(), name, kind, advice));
    }

    private VersionSchema.Compiled compile(ResourceType type, ObjectNode version, JsonNode whole, RegexCache patterns) {
        JsonNode schema = Tree.objects(whole, "spec", "versions").stream()
                .filter(each -> Tree.text(each, "name").equals(type.id().version()))
                .findFirst()
                .map(each -> Tree.at(each, "schema", "openAPIV3Schema"))
                .orElseThrow(() -> ApiException.unavailable(
                        "%s does not define %s any more".formatted(name(), type.groupVersionKind()), 1));
        JsonNode kept = Tree.flag(spec, "preserveUnknownFields") ? ALL_FIELDS : schema;
        return new VersionSchema.Compiled(
                schema,
                kept,
                schema.findValue(SchemaKeywords.EMBEDDED) != null,
                SchemaCompiler.compile(type.schema(), kept),
                new StructuralRules(schema, Tree.at(version, "subresources", "scale"), patterns));
    }

    /** Returns the type of the storage version, even if it is not served. */
    public ResourceType stored() {
        return storage()
                .map(this::type)
                .orElseThrow(() -> new IllegalStateException(name() + " has no storage version"));
    }

    private ResourceType type(ObjectNode version) {
        GroupVersion groupVersion = new GroupVersion(group(), Tree.text(version, "name"));
        String kind = Tree.text(names(), "kind");
        String plural = Tree.text(names(), "plural");
        return new ResourceType(
                groupVersion.resource(plural),
                kind,
                Tree.text(names(), "singular"),
                Tree.text(spec, "scope").equals("Namespaced"),
                VERBS,
                Tree.texts(names(), "shortNames"),
                Tree.texts(names(), "categories"),
                subresources(version, groupVersion.kind(kind)),
                "/registry/%s/%s/".formatted(group(), plural),
                schemaName(groupVersion, kind),
                storageVersion(),
                false);
    }

    /** Returns the schema name, such as {@code com.example.v1.Widget} for a Widget of example.com/v1. */
    private static String schemaName(GroupVersion groupVersion, String kind) {
        List<String> domain = new ArrayList<>(Arrays.asList(groupVersion.group().split("\\.")));
        Collections.reverse(domain);
        return String.join(".", domain) + "." + groupVersion.version() + "." + kind;
    }

    private static List<Subresource> subresources(ObjectNode version, GroupVersionKind kind) {
        List<Subresource> parts = new ArrayList<>();
        if (Tree.has(version, "subresources", "scale")) {
            parts.add(new Subresource("scale", new GroupVersionKind("autoscaling", "v1", "Scale"), OF_PART));
        }
        if (Tree.has(version, "subresources", "status")) {
            parts.add(new Subresource("status", kind, OF_PART));
        }
        return parts;
    }

    /** Returns the version in which new objects are stored. */
    public String storageVersion() {
        return storage().map(version -> Tree.text(version, "name")).orElse("");
    }

    private Optional<ObjectNode> storage() {
        return Tree.objects(spec, "versions").stream()
                .filter(version -> Tree.flag(version, "storage"))
                .findFirst();
    }
}
