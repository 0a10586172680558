package io.kvorum.ingress;

import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Installs the CustomResourceDefinitions of one API group. Not thread-safe. */
final class CrdInstaller {
    private static final String PATH = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";
    /**
     * A merge patch that gives up the ownership of a definition's fields. It keeps one managedFields entry, because an empty list would
     * make the next apply conflict with a manager named before-first-apply.
     */
    private static final String OWNING_NOTHING = """
            {"metadata": {
              "labels": {"app.kubernetes.io/managed-by": null},
              "managedFields": [{"manager": "kvorum", "operation": "Update", "apiVersion": "apiextensions.k8s.io/v1",
                "fieldsType": "FieldsV1", "fieldsV1": {"f:metadata": {"f:name": {}}}}]}}""";

    private final ObjectApi api;
    private final String resource;
    private final boolean isManaged;
    private boolean isInstalled;

    private CrdInstaller(ObjectApi api, String resource, boolean isManaged) {
        this.api = api;
        this.resource = resource;
        this.isManaged = isManaged;
    }

    static CrdInstaller ofTraefik(ObjectApi api) {
        return new CrdInstaller(api, "traefik-kinds.yaml", true);
    }

    /**
     * Returns the installer of the Gateway API definitions. Other controllers share these definitions, so they are created once and can
     * then be replaced without conflicts.
     */
    static CrdInstaller ofGatewayApi(ObjectApi api) {
        return new CrdInstaller(api, "gateway-kinds.yaml", false);
    }

    /** Installs or updates the definitions. Definitions that a user or a chart installed remain unchanged. */
    void ensure() {
        if (isInstalled) {
            return;
        }
        for (Manifest definition : manifests()) {
            if (api.findAt(definition.path()).map(Names::isOwned).orElse(true)) {
                api.applyAt(definition.path(), definition.object(), Names.KVORUM, false);
            }
        }
        if (!isManaged) {
            release();
        }
        isInstalled = true;
    }

    /** Gives up the ownership of all fields. The definitions remain, because deleting them would delete the users' objects. */
    void release() {
        for (Manifest definition : manifests()) {
            if (api.findAt(definition.path()).filter(Names::isOwned).isPresent()) {
                api.mergePatchAt(definition.path(), OWNING_NOTHING);
            }
        }
    }

    List<Manifest> manifests() {
        ObjectNode file = JsonTrees.ofYaml(JsonTrees.resource(resource));
        return file.path("kinds").properties().stream()
                .map(kind -> definition(file, kind.getKey(), kind.getValue()))
                .toList();
    }

    private static Manifest definition(JsonNode file, String kind, JsonNode description) {
        String plural = description.path("plural").asString();
        String name = plural + "." + file.path("group").asString();
        ObjectNode object =
                Json.object().put("apiVersion", "apiextensions.k8s.io/v1").put("kind", "CustomResourceDefinition");
        ObjectNode metadata = object.putObject("metadata").put("name", name);
        metadata.putObject("labels").put(Names.MANAGER_LABEL, Names.KVORUM);
        file.optional("annotations").ifPresent(annotations -> metadata.set("annotations", annotations));
        ObjectNode spec =
                object.putObject("spec").put("scope", description.path("scope").asString("Namespaced"));
        spec.set("group", file.get("group"));
        ObjectNode names = spec.putObject("names")
                .put("kind", kind)
                .put("listKind", kind + "List")
                .put("plural", plural)
                .put("singular", kind.toLowerCase(Locale.ROOT));
        description
                .optional("shortName")
                .ifPresent(shortName -> names.putArray("shortNames").add(shortName));
        file.optional("category")
                .ifPresent(category -> names.putArray("categories").add(category));
        var notation = new SchemaNotation(file.path("types"));
        ArrayNode versions = spec.putArray("versions");
        for (JsonNode version : description.path("versions")) {
            versions.add(version(notation, description)
                    .put("name", version.asString())
                    .put("storage", versions.isEmpty()));
        }
        return new Manifest(PATH + name, object);
    }

    private static ObjectNode version(SchemaNotation notation, JsonNode description) {
        ObjectNode version = Json.object().put("served", true);
        ObjectNode fields = Json.object().put("apiVersion", "string").put("kind", "string");
        fields.putObject("metadata");
        fields.set("spec!", description.get("spec"));
        description.optional("status").ifPresent(status -> {
            fields.set("status", status);
            version.withObject("/subresources/status");
        });
        version.putObject("schema").set("openAPIV3Schema", notation.expand(fields));
        description.optional("columns").ifPresent(columns -> {
            ArrayNode printed = version.putArray("additionalPrinterColumns");
            columns.properties()
                    .forEach(column -> printed.addObject()
                            .put("name", column.getKey())
                            .put("type", "string")
                            .set("jsonPath", column.getValue()));
            printed.addObject().put("name", "Age").put("type", "date").put("jsonPath", ".metadata.creationTimestamp");
        });
        return version;
    }
}
