package io.kvorum.apimachinery.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.schema.ObjectSchema.ListMerge;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the published schema of a custom resource, whose nested schemas are named only in the catalogue. */
final class CustomSchemaTest {
    private static final String TILL = "shop.example.v1.Till";
    private static final ObjectSchema DRAWER = part("drawer", "A drawer.", Keeps.ALL_FIELDS);
    private static final ObjectSchema SPEC = part(
            "spec",
            "What is wanted.",
            Keeps.KNOWN_FIELDS,
            new Field(
                    "drawers",
                    new FieldType.ListOf(new FieldType.Reference(DRAWER.name()), ListMerge.ATOMIC),
                    "All of them.",
                    true));
    private static final ObjectSchema ROOT = new ObjectSchema(
            TILL,
            "A till.",
            List.of(new Field("spec", new FieldType.Reference(SPEC.name()), "What is wanted.", true)),
            false,
            Keeps.KNOWN_FIELDS);

    private static ObjectSchema part(String name, String description, Keeps keeps, Field... more) {
        List<Field> fields = more.length > 0
                ? List.of(more)
                : List.of(new Field("name", new FieldType.Scalar(Form.STRING, List.of()), "", false));
        return new ObjectSchema(TILL + "." + name, description, fields, false, keeps);
    }

    @Test
    void embeddedObjectOfACustomResourceIsDescribedInline() {
        JsonNode schemas = written(OpenApiVersion.V3);

        assertThat(schemas.propertyNames()).containsExactly(TILL);
        JsonNode spec = schemas.get(TILL).at("/properties/spec");
        assertThat(spec.get("type").asString())
                .as("kubectl explain says Object, not the name of a part")
                .isEqualTo("object");
        assertThat(spec.get("description").asString()).isEqualTo("What is wanted.");
        assertThat(spec.at("/required/0").asString()).isEqualTo("drawers");
        assertThat(spec.at("/properties/drawers/items/description").asString()).isEqualTo("A drawer.");
        assertThat(written(OpenApiVersion.V2)).isEqualTo(schemas);
    }

    @Test
    void preserveUnknownFieldsIsPublishedWithTheKnownFields() {
        JsonNode drawer = written(OpenApiVersion.V2).get(TILL).at("/properties/spec/properties/drawers/items");

        assertThat(drawer.at("/properties/name/type").asString()).isEqualTo("string");
        assertThat(drawer.get("x-kubernetes-preserve-unknown-fields").asBoolean())
                .isTrue();
        assertThat(written(OpenApiVersion.V2)
                        .get(TILL)
                        .at("/properties/spec")
                        .has("x-kubernetes-preserve-unknown-fields"))
                .isFalse();
    }

    private static JsonNode written(OpenApiVersion dialect) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JsonMapper.shared().createGenerator(bytes)) {
            out.writeStartObject();
            var schemas = new SchemaJson(new Tills(), dialect, out);
            List.of(DRAWER, SPEC, ROOT).forEach(schemas::write);
            out.writeEndObject();
        }
        return JsonMapper.shared().readTree(bytes.toByteArray());
    }

    /** A catalogue with only the custom kind Till. */
    private static final class Tills implements Catalogue {
        private final Map<String, ObjectSchema> schemas =
                Map.of(ROOT.name(), ROOT, SPEC.name(), SPEC, DRAWER.name(), DRAWER);

        @Override
        public List<GroupVersion> groupVersions() {
            return List.of(new GroupVersion("shop.example", "v1"));
        }

        @Override
        public List<ResourceType> resources() {
            return List.of();
        }

        @Override
        public Optional<ResourceType> resource(GroupVersionResource id) {
            return Optional.empty();
        }

        @Override
        public Optional<ResourceType> kind(GroupVersionKind kind) {
            return Optional.empty();
        }

        @Override
        public Optional<ObjectSchema> schema(String name) {
            return Optional.ofNullable(schemas.get(name));
        }

        @Override
        public List<GroupVersionKind> kindsOf(String schemaName) {
            return schemaName.equals(TILL) ? List.of(new GroupVersionKind("shop.example", "v1", "Till")) : List.of();
        }
    }
}
