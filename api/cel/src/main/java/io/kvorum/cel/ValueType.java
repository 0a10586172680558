package io.kvorum.cel;

import com.google.common.collect.ImmutableMap;
import dev.cel.common.exceptions.CelInvalidArgumentException;
import dev.cel.common.exceptions.CelRuntimeException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import io.kvorum.apimachinery.tree.Tree;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The CEL type of a value. Reads a JSON tree as that type without copying it. Immutable. */
public abstract sealed class ValueType {
    /** The dynamic type, which is checked only at evaluation. */
    public static final ValueType ANY = new Plain(SimpleType.DYN);

    public static final ValueType TEXT = new Plain(SimpleType.STRING);
    public static final ValueType BOOLEAN = new Plain(SimpleType.BOOL);
    /** The type of {@link Permissions}. */
    public static final ValueType PERMISSIONS = new Plain(AuthorizerFunctions.AUTHORIZER.cel());

    /** The type of a resource check without its verb, as {@link #question} returns it. */
    public static final ValueType QUESTION = new Plain(AuthorizerFunctions.RESOURCE.cel());

    static final ValueType INTEGER = new Plain(SimpleType.INT);

    /** The fields of every API object, regardless of its schema. */
    private static final Map<String, ValueType> OF_RESOURCE = Map.of(
            "apiVersion",
            TEXT,
            "kind",
            TEXT,
            "metadata",
            new Fields("ObjectMeta", new TreeMap<>(Map.of("name", TEXT, "generateName", TEXT))));

    /**
     * Returns the type of a structural schema.
     *
     * @param name the type's name in errors, and the prefix of nested types; must not be a valid variable name
     * @param isResource whether it has a kind and a name, which the schema need not declare
     * @return empty for values that the schema does not describe
     */
    public static Optional<ValueType> of(String name, JsonNode schema, boolean isResource) {
        if (Tree.flag(schema, "x-kubernetes-int-or-string")) {
            return Optional.of(ANY);
        }
        return switch (Tree.text(schema, "type")) {
            case "object" -> object(name, schema, isResource || isEmbedded(schema));
            case "array" ->
                of(name + "/items", Tree.at(schema, "items"), false)
                        .map(items -> new ListOf(items, identifyingFields(schema)));
            case "string" -> Optional.of(text(Tree.text(schema, "format")));
            case "boolean" -> Optional.of(BOOLEAN);
            case "integer" -> Optional.of(INTEGER);
            case "number" -> Optional.of(new Fraction());
            default -> Optional.empty();
        };
    }

    private static @Nullable List<String> identifyingFields(JsonNode list) {
        return switch (Tree.text(list, "x-kubernetes-list-type")) {
            case "set" -> List.of();
            case "map" -> Tree.texts(list, "x-kubernetes-list-map-keys");
            default -> null;
        };
    }

    private static boolean isEmbedded(JsonNode schema) {
        return Tree.flag(schema, "x-kubernetes-embedded-resource");
    }

    private static Optional<ValueType> object(String name, JsonNode schema, boolean isResource) {
        JsonNode others = Tree.at(schema, "additionalProperties");
        if (others.isObject()) {
            return of(name + "/values", others, false).map(MapOf::new);
        }
        Map<String, ValueType> fields = new TreeMap<>();
        for (Map.Entry<String, JsonNode> property :
                Tree.at(schema, "properties").properties()) {
            of(name + "/" + property.getKey(), property.getValue(), false)
                    .ifPresent(type -> fields.put(property.getKey(), type));
        }
        if (isResource) {
            fields.putAll(OF_RESOURCE);
        }
        return Optional.of(new Fields(name, fields));
    }

    private static ValueType text(String format) {
        return switch (format) {
            case "byte" ->
                new Formatted(
                        format,
                        SimpleType.BYTES,
                        text -> CelByteString.of(Base64.getDecoder().decode(text)));
            case "duration" -> new Formatted(format, SimpleType.DURATION, Durations::parse);
            case "date" -> new Formatted(format, SimpleType.TIMESTAMP, ValueType::midnight);
            case "date-time" -> new Formatted(format, SimpleType.TIMESTAMP, ValueType::instant);
            default -> TEXT;
        };
    }

    private static Instant midnight(String date) {
        return LocalDate.parse(date).atStartOfDay().toInstant(ZoneOffset.UTC);
    }

    private static Instant instant(String text) {
        return OffsetDateTime.parse(text).toInstant();
    }

    /** The type of {@link LazyValues} with these names and types. */
    public static ValueType named(String name, Map<String, ValueType> values) {
        return new Fields(name, new TreeMap<>(values));
    }

    /** The declared type of a computed value: objects and opaque values count as dynamic. */
    static ValueType ofResult(CelType type) {
        return switch (type) {
            case ListType list -> listOf(ofResult(list.elemType()));
            case MapType map ->
                new Plain(MapType.create(
                        ofResult(map.keyType()).celType(),
                        ofResult(map.valueType()).celType()));
            case SimpleType simple when !simple.equals(SimpleType.NULL_TYPE) -> new Plain(simple);
            default -> ANY;
        };
    }

    static ValueType withFields(String name, Map<String, ValueType> fields) {
        return new Fields(name, fields);
    }

    static ValueType listOf(ValueType items) {
        return new ListOf(items, null);
    }

    static ValueType mapOf(ValueType values) {
        return new MapOf(values);
    }

    static ValueType readBy(CelType type, Function<JsonNode, Object> reader) {
        return new Read(type, reader);
    }

    public static Object question(Permissions permissions, Permissions.Act act) {
        return new AuthorizerFunctions.Question(permissions, act);
    }

    /** Returns the optional type. */
    public ValueType optional() {
        return new Maybe(this);
    }

    /** @return the CEL value, a view of the tree, which must not change */
    public final Object read(JsonNode node) {
        return node.isNull() ? NullValue.NULL_VALUE : value(node);
    }

    /** As {@link #read}, for a string that may not match its format. */
    public final Object tryRead(JsonNode node) throws EvaluationFailed {
        try {
            return read(node);
        } catch (CelRuntimeException e) {
            throw new EvaluationFailed(String.valueOf(e.getMessage()));
        }
    }

    abstract Object value(JsonNode node);

    abstract CelType celType();

    /** Returns all nested struct types, which the compiler looks up by name. */
    Stream<CelType> structures() {
        return Stream.empty();
    }

    /** A scalar or dynamic type. */
    private static final class Plain extends ValueType {
        private final CelType type;

        Plain(CelType type) {
            this.type = type;
        }

        @Override
        CelType celType() {
            return type;
        }

        @Override
        Object value(JsonNode node) {
            return switch (node.getNodeType()) {
                case OBJECT, POJO -> new ObjectView(node, name -> ANY, true);
                case ARRAY -> new ListView(node, ANY);
                case BOOLEAN -> node.booleanValue();
                case NUMBER -> number(node);
                case STRING, BINARY -> node.asString("");
                case NULL, MISSING -> NullValue.NULL_VALUE;
            };
        }

        private static Object number(JsonNode node) {
            if (node.isIntegralNumber() && node.canConvertToLong()) {
                return node.longValue();
            }
            return node.doubleValue();
        }
    }

    /** A double, even if the JSON number has no fraction. */
    private static final class Fraction extends ValueType {
        @Override
        CelType celType() {
            return SimpleType.DOUBLE;
        }

        @Override
        Object value(JsonNode node) {
            return node.doubleValue();
        }
    }

    /** Parses a formatted string. */
    private interface Reader {
        Object read(String text);
    }

    /** A string that is parsed into another type. */
    private static final class Formatted extends ValueType {
        private final String format;
        private final CelType type;
        private final Reader reader;

        Formatted(String format, CelType type, Reader reader) {
            this.format = format;
            this.type = type;
            this.reader = reader;
        }

        @Override
        CelType celType() {
            return type;
        }

        @Override
        Object value(JsonNode node) {
            try {
                return reader.read(node.asString(""));
            } catch (DateTimeException | IllegalArgumentException e) {
                throw new CelInvalidArgumentException("invalid %s: %s".formatted(format, e.getMessage()));
            }
        }
    }

    private static final class ListOf extends ValueType {
        private final ValueType items;

        private final @Nullable List<String> keys;

        /** @param keys null for an ordered list, otherwise as in {@link UnorderedList} */
        ListOf(ValueType items, @Nullable List<String> keys) {
            this.items = items;
            this.keys = keys;
        }

        @Override
        CelType celType() {
            return ListType.create(items.celType());
        }

        @Override
        Object value(JsonNode node) {
            ListView list = new ListView(node, items);
            return keys == null ? list : new UnorderedList(list, keys);
        }

        @Override
        Stream<CelType> structures() {
            return items.structures();
        }
    }

    private static final class MapOf extends ValueType {
        private final ValueType values;

        MapOf(ValueType values) {
            this.values = values;
        }

        @Override
        CelType celType() {
            return MapType.create(SimpleType.STRING, values.celType());
        }

        @Override
        Object value(JsonNode node) {
            return new ObjectView(node, name -> values, false);
        }

        @Override
        Stream<CelType> structures() {
            return values.structures();
        }
    }

    /** An object whose fields are known. */
    private static final class Fields extends ValueType {
        private final Map<String, ValueType> fields;
        private final StructType type;

        Fields(String name, Map<String, ValueType> fields) {
            this.fields = fields;
            ImmutableMap.Builder<String, CelType> builder = ImmutableMap.builder();
            fields.forEach((field, of) -> FieldNames.escape(field).ifPresent(each -> builder.put(each, of.celType())));
            fields.forEach((field, of) -> {
                if (FieldNames.isReserved(field)) {
                    builder.put(field, of.celType());
                }
            });
            ImmutableMap<String, CelType> escaped = builder.buildKeepingLast();
            this.type = StructType.create(name, escaped.keySet(), field -> Optional.ofNullable(escaped.get(field)));
        }

        @Override
        CelType celType() {
            return type;
        }

        @Override
        Object value(JsonNode node) {
            return new ObjectView(node, fields::get, true);
        }

        @Override
        Stream<CelType> structures() {
            return Stream.concat(Stream.of(type), fields.values().stream().flatMap(ValueType::structures));
        }
    }

    /** A JSON tree that is converted to another type. */
    private static final class Read extends ValueType {
        private final CelType type;
        private final Function<JsonNode, Object> reader;

        Read(CelType type, Function<JsonNode, Object> reader) {
            this.type = type;
            this.reader = reader;
        }

        @Override
        CelType celType() {
            return type;
        }

        @Override
        Object value(JsonNode node) {
            return reader.apply(node);
        }
    }

    private static final class Maybe extends ValueType {
        private final ValueType type;

        Maybe(ValueType type) {
            this.type = type;
        }

        @Override
        CelType celType() {
            return OptionalType.create(type.celType());
        }

        @Override
        Object value(JsonNode node) {
            return node.isMissingNode() ? Optional.empty() : Optional.of(type.read(node));
        }

        @Override
        Stream<CelType> structures() {
            return type.structures();
        }
    }
}
