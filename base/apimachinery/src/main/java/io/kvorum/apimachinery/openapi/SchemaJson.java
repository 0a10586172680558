package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.schema.ObjectSchema.ListMerge;
import io.kvorum.apimachinery.schema.ObjectSchema.Traits;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersionKind;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Writes schemas as the definitions of a document. One instance per document; not thread-safe. */
final class SchemaJson {
    private static final String META = "io.k8s.apimachinery.pkg.apis.meta.v1.";
    private static final String PRESERVE = "x-kubernetes-preserve-unknown-fields";
    private static final String QUANTITY = "io.k8s.apimachinery.pkg.api.resource.Quantity";
    private static final String INT_OR_STRING = "io.k8s.apimachinery.pkg.util.intstr.IntOrString";
    private static final Set<String> DECLARED_DEFAULTS = Set.of("""
            AzureDiskVolumeSource.cachingMode AzureDiskVolumeSource.fsType AzureDiskVolumeSource.kind
            ContainerPort.protocol DeviceToleration.operator ReplicationControllerSpec.replicas ServicePort.protocol
            ISCSIPersistentVolumeSource.iscsiInterface ISCSIVolumeSource.iscsiInterface
            RBDPersistentVolumeSource.keyring RBDPersistentVolumeSource.pool RBDPersistentVolumeSource.user
            RBDVolumeSource.keyring RBDVolumeSource.pool RBDVolumeSource.user
            ScaleIOPersistentVolumeSource.fsType ScaleIOPersistentVolumeSource.storageMode
            ScaleIOVolumeSource.fsType ScaleIOVolumeSource.storageMode""".split("\\s"));

    private final Catalogue catalogue;
    private final OpenApiVersion dialect;
    private final JsonGenerator out;

    SchemaJson(Catalogue catalogue, OpenApiVersion dialect, JsonGenerator out) {
        this.catalogue = catalogue;
        this.dialect = dialect;
        this.out = out;
    }

    /** Writes the definitions that are not in the catalogue: quantities, times, int-or-string and patches. */
    void writeForms() {
        writeForm(QUANTITY, "A number with an optional suffix such as m, k, Mi: 500m, 2, 128Mi.", "", "number");
        writeForm(META + "MicroTime", "An RFC 3339 timestamp with microsecond precision.", "date-time", "");
        writeForm(META + "Time", "An RFC 3339 timestamp with second precision.", "date-time", "");
        writeForm(INT_OR_STRING, "An integer, or a string such as a port name.", "int-or-string", "integer");
        out.writeObjectPropertyStart(ResourcePaths.PATCH);
        out.writeStringProperty("description", "A patch in the format given by the request's Content-Type.");
        out.writeStringProperty("type", "object");
        out.writeEndObject();
    }

    private void writeForm(String name, String description, String format, String alternative) {
        out.writeObjectPropertyStart(name);
        out.writeStringProperty("description", description);
        if (dialect == OpenApiVersion.V3 && !alternative.isEmpty()) {
            out.writeArrayPropertyStart("oneOf");
            (name.equals(QUANTITY) ? List.of("string", alternative) : List.of(alternative, "string"))
                    .forEach(this::writeType);
            out.writeEndArray();
        } else {
            out.writeStringProperty("type", "string");
        }
        if (!format.isEmpty()) {
            out.writeStringProperty("format", format);
        }
        out.writeEndObject();
    }

    private void writeType(String type) {
        out.writeStartObject();
        out.writeStringProperty("type", type);
        out.writeEndObject();
    }

    /** Writes a definition of the catalogue or of {@link SchemaAdditions}. */
    void write(String name) {
        Optional<ObjectSchema> schema = catalogue.schema(name);
        if (!SchemaAdditions.has(name)) {
            schema.ifPresent(this::write);
            return;
        }
        ObjectNode definition = schema.map(this::tree).orElseGet(Tree::object);
        out.writeName(name);
        out.writeRawValue(SchemaAdditions.addTo(definition, name, dialect).toString());
    }

    private ObjectNode tree(ObjectSchema schema) {
        var text = new StringWriter();
        try (JsonGenerator buffer = JsonMapper.shared().createGenerator(text)) {
            new SchemaJson(catalogue, dialect, buffer).writeDefinition(schema);
        }
        return (ObjectNode) JsonMapper.shared().readTree(text.toString());
    }

    void write(ObjectSchema schema) {
        if (!isPart(schema)) {
            out.writeName(schema.name());
            writeDefinition(schema);
        }
    }

    private void writeDefinition(ObjectSchema schema) {
        out.writeStartObject();
        writeDescription(schema.description());
        writeContent(schema);
        List<GroupVersionKind> kinds = catalogue.kindsOf(schema.name());
        if (!kinds.isEmpty()) {
            out.writeArrayPropertyStart("x-kubernetes-group-version-kind");
            for (GroupVersionKind kind : kinds) {
                out.writeStartObject();
                writeKind(out, kind);
                out.writeEndObject();
            }
            out.writeEndArray();
        }
        writeAtomic(schema);
        out.writeEndObject();
    }

    /** Returns true for an object nested in a custom resource, which upstream inlines instead of naming. */
    private boolean isPart(ObjectSchema schema) {
        return schema.keeps() != Keeps.VALUES
                && catalogue.kindsOf(schema.name()).isEmpty();
    }

    private void writeContent(ObjectSchema schema) {
        out.writeStringProperty("type", "object");
        writeWords(
                "required",
                schema.fields().stream()
                        .filter(Field::isRequired)
                        .map(Field::name)
                        .toList());
        if (!schema.fields().isEmpty()) {
            out.writeObjectPropertyStart("properties");
            schema.fields().forEach(field -> writeField(schema, field));
            out.writeEndObject();
        }
        if (schema.keeps() == Keeps.ALL_FIELDS) {
            out.writeBooleanProperty(PRESERVE, true);
        }
    }

    private void writeAtomic(ObjectSchema schema) {
        if (schema.isAtomic()) {
            out.writeStringProperty("x-kubernetes-map-type", "atomic");
        }
    }

    static void writeKind(JsonGenerator out, GroupVersionKind kind) {
        out.writeStringProperty("group", kind.group());
        out.writeStringProperty("kind", kind.kind());
        out.writeStringProperty("version", kind.version());
    }

    private void writeField(ObjectSchema schema, Field field) {
        JsonNode declared = field.traits().declared();
        if (declared != null && DeclaredSchema.isComplete(declared)) {
            out.writeName(field.name());
            out.writeRawValue(DeclaredSchema.published(declared, dialect).toString());
            return;
        }
        out.writeObjectPropertyStart(field.name());
        writeDescription(descriptionOf(field));
        Traits traits = field.traits();
        if (!traits.isNullable()) {
            writeType(field.type(), true);
        } else if (dialect == OpenApiVersion.V3) { // OpenAPI v2 has no nullable types
            writeType(field.type(), true);
            out.writeBooleanProperty("nullable", true);
        }
        if (traits.defaultJson() != null && publishesDefault(schema, field)) {
            out.writeName("default");
            out.writeRawValue(traits.defaultJson());
        }
        writeIfThere("x-kubernetes-map-type", traits.mapType());
        writeIfThere(
                "x-kubernetes-patch-strategy",
                traits.patchStrategies().isEmpty() ? null : String.join(",", traits.patchStrategies()));
        out.writeEndObject();
    }

    /**
     * Returns true if the field's default is published. OpenAPI v2 documents have no defaults. OpenAPI v3 documents have the defaults of
     * custom resources and the few defaults that built-in types declare.
     */
    private boolean publishesDefault(ObjectSchema schema, Field field) {
        String type = schema.name().substring(schema.name().lastIndexOf('.') + 1);
        return dialect == OpenApiVersion.V3
                && (schema.keeps() != Keeps.VALUES || DECLARED_DEFAULTS.contains(type + "." + field.name()));
    }

    /** Returns the field's description. A reference without one gets a standard text (metadata, spec, status) or its type's description. */
    private String descriptionOf(Field field) {
        if (field.description().isEmpty() && field.type() instanceof FieldType.Reference reference) {
            return switch (field.name()) {
                case "metadata" -> "Object metadata, such as the name and labels.";
                case "spec" -> "The desired state of the object.";
                case "status" -> "The last observed state of the object; set by the system.";
                default ->
                    catalogue
                            .schema(reference.schema())
                            .map(ObjectSchema::description)
                            .orElse("");
            };
        }
        return field.description();
    }

    private void writeDescription(String text) {
        if (!text.isEmpty()) {
            out.writeStringProperty("description", text);
        }
    }

    /** @param hasNeighbours whether there are other keywords, which OpenAPI 3.0 does not allow next to a bare reference */
    private void writeType(FieldType type, boolean hasNeighbours) {
        switch (type) {
            case FieldType.Reference reference ->
                catalogue
                        .schema(reference.schema())
                        .filter(this::isPart)
                        .ifPresentOrElse(
                                part -> writePart(part, hasNeighbours),
                                () -> writeReference(reference.schema(), hasNeighbours));
            case FieldType.Scalar scalar -> writeScalar(scalar, hasNeighbours);
            case FieldType.ListOf list -> {
                out.writeStringProperty("type", "array");
                out.writeObjectPropertyStart("items");
                writeType(list.item(), false);
                out.writeEndObject();
                writeMerge(list.merge());
            }
            case FieldType.MapOf map -> {
                out.writeStringProperty("type", "object");
                out.writeObjectPropertyStart("additionalProperties");
                writeType(map.value(), false);
                out.writeEndObject();
            }
            // no type, since anything is valid; but kubectl explain fails on an empty schema
            case FieldType.Free _ -> out.writeBooleanProperty(PRESERVE, true);
        }
    }

    /** @param isField whether the enclosing field has already written the description and merge strategy */
    private void writePart(ObjectSchema part, boolean isField) {
        if (!isField) {
            writeDescription(part.description());
            writeAtomic(part);
        }
        writeContent(part);
    }

    private void writeMerge(ListMerge merge) {
        writeWords("x-kubernetes-list-map-keys", merge.mapKeys());
        writeIfThere("x-kubernetes-list-type", merge.listType());
        writeIfThere("x-kubernetes-patch-merge-key", merge.patchMergeKey());
    }

    private void writeReference(String schema, boolean hasNeighbours) {
        if (hasNeighbours && dialect == OpenApiVersion.V3) {
            out.writeArrayPropertyStart("allOf");
            out.writeStartObject();
            out.writeStringProperty("$ref", dialect.reference(schema));
            out.writeEndObject();
            out.writeEndArray();
        } else {
            out.writeStringProperty("$ref", dialect.reference(schema));
        }
    }

    private void writeScalar(FieldType.Scalar scalar, boolean hasNeighbours) {
        switch (scalar.form()) {
            case STRING, DURATION -> writePlain("string", "");
            case BASE64 -> writePlain("string", "byte");
            case BOOLEAN -> writePlain("boolean", "");
            case INT32 -> writePlain("integer", "int32");
            case INT64 -> writePlain("integer", "int64");
            case DOUBLE -> writePlain("number", "double");
            case QUANTITY, INT_OR_STRING, TIME, MICRO_TIME -> writeReference(nameOf(scalar.form()), hasNeighbours);
        }
        writeWords("enum", scalar.allowed());
    }

    private static String nameOf(Form form) {
        return switch (form) {
            case QUANTITY -> QUANTITY;
            case INT_OR_STRING -> INT_OR_STRING;
            case MICRO_TIME -> META + "MicroTime";
            case TIME, STRING, BOOLEAN, INT32, INT64, DOUBLE, DURATION, BASE64 -> META + "Time";
        };
    }

    private void writePlain(String type, String format) {
        out.writeStringProperty("type", type);
        if (!format.isEmpty()) {
            out.writeStringProperty("format", format);
        }
    }

    private void writeIfThere(String name, @Nullable String value) {
        if (value != null) {
            out.writeStringProperty(name, value);
        }
    }

    private void writeWords(String name, List<String> words) {
        if (!words.isEmpty()) {
            out.writeArrayPropertyStart(name);
            words.forEach(out::writeString);
            out.writeEndArray();
        }
    }
}
