package io.kvorum.testcluster;

import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.ResourceType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * A value that a test expects in a field. Immutable.
 *
 * @param matchesOmitted true for a zero value in a field that cannot store one. Any other absent field has no value.
 */
record FieldExpectation(JsonPointer pointer, String value, boolean matchesOmitted) {
    private static final Pattern STEP =
            Pattern.compile("\\G(?:\\[(\\d+)]|\\[['\"]([^'\"]+)['\"]]|(?:^\\.?|\\.)([^.\\[\\]{}*?]+))");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE]-?\\d{1,3})?");
    private static final List<String> ZEROS = List.of("", "0", "0.0", "false");

    /** @throws IllegalArgumentException if no object of the type can have this value */
    static FieldExpectation of(Catalogue catalogue, ResourceType resource, String path, String value) {
        JsonPointer pointer = parse(path);
        String rejection = "%s can never have %s=%s: ".formatted(resource.kind(), path, value);
        FieldType type = new FieldType.Reference(resource.schema());
        boolean omitsZero = false;
        for (JsonPointer rest = pointer; !rest.matches(); rest = rest.tail()) {
            omitsZero = type instanceof FieldType.Reference owner
                    && Normalizer.omitsZero(owner.schema(), rest.getMatchingProperty());
            type = step(catalogue, type, rest, rejection);
        }
        check(type, value, rejection);
        boolean isText = type instanceof FieldType.Scalar scalar && scalar.form() == ObjectSchema.Form.STRING;
        return new FieldExpectation(pointer, value, omitsZero && (isText ? value.isEmpty() : ZEROS.contains(value)));
    }

    /** An omitted field needs its parent, or {@code state.terminated.exitCode} would be 0 while the container runs. */
    boolean isMet(JsonNode object) {
        JsonNode found = object.at(pointer);
        if (found.isMissingNode()) {
            return matchesOmitted && object.at(pointer.head()).isObject();
        }
        if (found.isNumber() && NUMBER.matcher(value).matches()) {
            return found.decimalValue().compareTo(new BigDecimal(value)) == 0;
        }
        return found.isValueNode() && found.asString().equals(value);
    }

    private static JsonPointer parse(String path) {
        if (path.startsWith("/")) {
            return JsonPointer.compile(path);
        }
        var pointer = new StringBuilder();
        int end = 0;
        for (Matcher step = STEP.matcher(path); step.find(); end = step.end()) {
            String quoted = step.group(2);
            pointer.append('/')
                    .append(
                            quoted != null
                                    ? quoted.replace("~", "~0").replace("/", "~1")
                                    : Objects.requireNonNullElse(step.group(1), step.group(3)));
        }
        if (end == 0 || end < path.length()) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a field path such as spec.containers[0].image or metadata.labels['app.name']; for a filter, use until()"
                            .formatted(path));
        }
        return JsonPointer.compile(pointer.toString());
    }

    private static FieldType step(Catalogue catalogue, FieldType parent, JsonPointer rest, String rejection) {
        String name = rest.getMatchingProperty();
        return switch (parent) {
            case FieldType.Free free -> free;
            case FieldType.MapOf map -> map.value();
            case FieldType.ListOf list when rest.mayMatchElement() -> list.item();
            case FieldType.ListOf _ ->
                throw new IllegalArgumentException(rejection + "a list needs an index before " + name);
            case FieldType.Scalar _ ->
                throw new IllegalArgumentException(
                        rejection + "a scalar has no field " + name + "; write a key with a dot as ['app.name']");
            case FieldType.Reference reference ->
                catalogue
                        .schema(reference.schema())
                        .map(schema -> field(schema, name, rejection))
                        .orElseGet(FieldType.Free::new);
        };
    }

    private static FieldType field(ObjectSchema schema, String name, String rejection) {
        Optional<FieldType> type = schema.field(name).map(ObjectSchema.Field::type);
        if (type.isEmpty() && schema.keeps() != ObjectSchema.Keeps.ALL_FIELDS) {
            throw new IllegalArgumentException(rejection
                    + "%s is not among the fields %s"
                            .formatted(
                                    name,
                                    schema.fields().stream()
                                            .map(ObjectSchema.Field::name)
                                            .toList()));
        }
        return type.orElseGet(FieldType.Free::new);
    }

    private static void check(FieldType type, String value, String rejection) {
        String problem = switch (type) {
            case FieldType.Free _ -> "";
            case FieldType.Scalar scalar -> problem(scalar, value);
            case FieldType.ListOf _, FieldType.MapOf _, FieldType.Reference _ ->
                "the field is a list or an object; name one of its values, or use until()";
        };
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(rejection + problem);
        }
    }

    private static String problem(FieldType.Scalar scalar, String value) {
        return switch (scalar.form()) {
            case BOOLEAN -> value.equals("true") || value.equals("false") ? "" : "the field is a boolean";
            case INT32, INT64, DOUBLE -> NUMBER.matcher(value).matches() ? "" : "the field is a number";
            case STRING ->
                scalar.allowed().isEmpty()
                                || value.isEmpty()
                                || scalar.allowed().contains(value)
                        ? ""
                        : "the field is one of " + scalar.allowed();
            case QUANTITY, INT_OR_STRING, TIME, MICRO_TIME, DURATION, BASE64 -> "";
        };
    }
}
