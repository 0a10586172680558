package io.kvorum.kinds.custom;

import static io.kvorum.kinds.custom.SchemaKeywords.PRESERVE;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.schema.ObjectSchema.ListMerge;
import io.kvorum.apimachinery.schema.ObjectSchema.Traits;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a structural schema to the catalogue's form: one named schema for each nested object, such as {@code
 * com.example.v1.Widget.spec}. One instance per schema; not thread-safe.
 */
final class SchemaCompiler {
    private static final String META = "io.k8s.apimachinery.pkg.apis.meta.v1.";

    private static final FieldType TEXT = new FieldType.Scalar(Form.STRING, List.of());

    private final Map<String, ObjectSchema> schemas = new LinkedHashMap<>();

    private SchemaCompiler() {}

    /** @return the schemas, including that of the list, whose name has the suffix {@code List} */
    static Map<String, ObjectSchema> compile(String name, JsonNode schema) {
        SchemaCompiler compiler = new SchemaCompiler();
        compiler.add(name, schema, compiler.fields(name, schema, true));
        FieldType items = new FieldType.ListOf(new FieldType.Reference(name), ListMerge.ATOMIC);
        compiler.schemas.put(
                name + "List",
                new ObjectSchema(
                        name + "List",
                        "",
                        List.of(
                                new Field("apiVersion", TEXT, "", false),
                                new Field("items", items, "", true),
                                new Field("kind", TEXT, "", false),
                                new Field("metadata", new FieldType.Reference(META + "ListMeta"), "", false))));
        return compiler.schemas;
    }

    private void add(String name, JsonNode schema, List<Field> fields) {
        schemas.put(
                name,
                new ObjectSchema(
                        name,
                        Tree.text(schema, "description"),
                        fields,
                        Tree.text(schema, "x-kubernetes-map-type").equals("atomic"),
                        Tree.flag(schema, PRESERVE) ? Keeps.ALL_FIELDS : Keeps.KNOWN_FIELDS));
    }

    /** @param isResource whether the object has a kind and metadata, which the schema need not declare */
    private List<Field> fields(String owner, JsonNode schema, boolean isResource) {
        List<String> required = Tree.texts(schema, "required");
        List<Field> fields = new ArrayList<>();
        if (isResource) {
            fields.add(new Field("apiVersion", TEXT, "The group and version.", false));
            fields.add(new Field("kind", TEXT, "The kind.", false));
            fields.add(new Field("metadata", new FieldType.Reference(META + "ObjectMeta"), "", false));
        }
        Tree.at(schema, "properties").properties().forEach(entry -> {
            String name = entry.getKey();
            JsonNode value = entry.getValue();
            if (!(isResource && SchemaKeywords.OF_RESOURCE.contains(name))) {
                fields.add(new Field(
                        name,
                        type(owner + "." + name, value),
                        Tree.text(value, "description"),
                        required.contains(name),
                        traits(value)));
            }
        });
        return fields;
    }

    private static Traits traits(JsonNode schema) {
        JsonNode standard = Tree.at(schema, "default");
        return new Traits(
                standard.isMissingNode() ? null : standard.toString(),
                textOrNull(schema, "x-kubernetes-map-type"),
                List.of(),
                Tree.flag(schema, "nullable"),
                schema);
    }

    private static @Nullable String textOrNull(JsonNode schema, String field) {
        String text = Tree.text(schema, field);
        return text.isEmpty() ? null : text;
    }

    private FieldType type(String name, JsonNode schema) {
        if (Tree.flag(schema, "x-kubernetes-int-or-string")) {
            return new FieldType.Scalar(Form.INT_OR_STRING, List.of());
        }
        return switch (Tree.text(schema, "type")) {
            case "string" -> new FieldType.Scalar(Form.STRING, Tree.texts(schema, "enum"));
            case "boolean" -> new FieldType.Scalar(Form.BOOLEAN, List.of());
            case "integer" ->
                new FieldType.Scalar(Tree.text(schema, "format").equals("int32") ? Form.INT32 : Form.INT64, List.of());
            case "number" -> new FieldType.Scalar(Form.DOUBLE, List.of());
            case "array" -> new FieldType.ListOf(type(name, items(schema)), merge(schema));
            case "object" -> object(name, schema);
            default -> new FieldType.Free();
        };
    }

    /** Returns the schema of a list's items. If the list preserves unknown fields, its items preserve unknown fields too. */
    private static JsonNode items(JsonNode list) {
        JsonNode items = Tree.at(list, "items");
        return Tree.flag(list, PRESERVE) && items instanceof ObjectNode object
                ? object.deepCopy().put(PRESERVE, true)
                : items;
    }

    private FieldType object(String name, JsonNode schema) {
        JsonNode others = Tree.at(schema, "additionalProperties");
        if (others.isObject()) {
            return new FieldType.MapOf(type(name, others));
        }
        boolean isEmbedded = Tree.flag(schema, SchemaKeywords.EMBEDDED);
        boolean isOpen = Tree.flag(schema, PRESERVE) && !Tree.has(schema, "properties") && !isEmbedded;
        if (isOpen || others.isBoolean()) {
            return new FieldType.Free();
        }
        add(name, schema, fields(name, schema, isEmbedded));

        return new FieldType.Reference(name);
    }

    private static ListMerge merge(JsonNode schema) {
        String listType = textOrNull(schema, "x-kubernetes-list-type");
        return listType == null
                ? ListMerge.ATOMIC
                : new ListMerge(listType, Tree.texts(schema, "x-kubernetes-list-map-keys"), List.of(), null);
    }
}
