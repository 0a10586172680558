package io.kvorum.kinds.custom;

import com.google.re2j.PatternSyntaxException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Validates a value against the OpenAPI keywords of a structural schema. A part that equals its old value is not validated, so an
 * object stays updatable after its schema has become stricter. Immutable.
 */
final class ValueRules {
    /** Upstream's path for an error that it attributes to no field. */
    static final ValidationPath NO_FIELD = new ValidationPath("<nil>");

    private static final int MAX_PROBLEMS = 100;

    private final RegexCache patterns;

    /** The path of errors of allOf, anyOf, oneOf and not. */
    private final ValidationPath unattributed;

    /** True if the validated value is a schema default. Upstream applies neither list types nor int-or-string to a default. */
    private final boolean isDefault;

    private ValueRules(RegexCache patterns, ValidationPath unattributed, boolean isDefault) {
        this.patterns = patterns;
        this.unattributed = unattributed;
        this.isDefault = isDefault;
    }

    static ValueRules ofResources(RegexCache patterns) {
        return new ValueRules(patterns, NO_FIELD, false);
    }

    static ValueRules ofDefault(RegexCache patterns, ValidationPath at) {
        return new ValueRules(patterns, at, true);
    }

    static JsonNode schemaOfField(JsonNode schema, String name) {
        JsonNode declared = schema.path("properties").path(name);
        return declared.isMissingNode() ? schema.path("additionalProperties") : declared;
    }

    /** @param old null if there was no value, or it cannot be correlated */
    void check(JsonNode schema, Field field, @Nullable JsonNode old) {
        JsonNode value = valueOf(field);
        if (!schema.isObject() || value.equals(old) || field.problems().count() >= MAX_PROBLEMS) {
            return;
        }
        type(schema, field);
        if (!value.isNull()) {
            combinations(schema, field, old);
        }
        if (value.isObject()) {
            object(schema, field, old);
        } else if (value.isArray()) {
            array(schema, field, old);
        } else if (value.isString()) {
            text(schema, field);
        } else if (value.isNumber()) {
            NumberRules.check(schema, field, unattributed);
        }
        JsonNode allowed = schema.path("enum");
        if (!allowed.isEmpty() && (value.isNull() || allowed.valueStream().noneMatch(each -> isSame(each, value)))) {
            field.problems()
                    .unsupported(
                            field.place(),
                            text(value),
                            allowed.valueStream().map(ValueRules::text).toList());
        }
    }

    /** Returns the field's value. Only values that exist are validated, so a field that appears to be absent holds a JSON null. */
    private static JsonNode valueOf(Field field) {
        return field.isPresent() ? field.value() : NullNode.instance;
    }

    private static boolean isSame(JsonNode one, JsonNode other) {
        return (one.isNumber() && other.isNumber())
                ? one.decimalValue().compareTo(other.decimalValue()) == 0
                : one.equals(other);
    }

    private static String text(JsonNode value) {
        return value.isString() ? value.stringValue() : value.toString();
    }

    private void type(JsonNode schema, Field field) {
        String wanted = (!isDefault && Tree.flag(schema, SchemaKeywords.INT_OR_STRING))
                ? "integer,string"
                : Tree.text(schema, "type");
        String found = typeOf(valueOf(field));
        boolean fits = wanted.isEmpty()
                || wanted.equals(found)
                || switch (found) {
                    case "null" -> Tree.flag(schema, "nullable");
                    case "integer" -> wanted.equals("number") || wanted.equals("integer,string");
                    case "string" -> wanted.equals("integer,string");
                    case "number" ->
                        wanted.startsWith("integer")
                                && SchemaDefaults.isWhole(field.value().doubleValue());
                    default -> false;
                };
        if (!fits) {
            wrongType(field, wanted, found);
        }
    }

    private static void wrongType(Field field, String wanted, String found) {
        ValidationPath at = field.place();
        field.problems()
                .wrongType(at, found, "%s in body must be of type %s: \"%s\"".formatted(at.path(), wanted, found));
    }

    private static String typeOf(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT, POJO -> "object";
            case ARRAY -> "array";
            case STRING, BINARY -> "string";
            case BOOLEAN -> "boolean";
            case NUMBER -> NumberRules.isInteger(value) ? "integer" : "number";
            case NULL, MISSING -> "null";
        };
    }

    static void invalid(Field field, String detail) {
        field.invalid("%s in body %s".formatted(field.place().path(), detail));
    }

    private void object(JsonNode schema, Field object, @Nullable JsonNode old) {
        if (Tree.flag(schema, SchemaKeywords.EMBEDDED)) {
            EmbeddedResources.check(object);
        }
        size(schema, object, "Properties");
        for (String name : object.value().propertyNames()) {
            JsonNode ofField = schemaOfField(schema, name);
            if (ofField.isBoolean() && !ofField.booleanValue()) {
                object.problems()
                        .invalid(
                                object.place(),
                                name,
                                object.get(name).place().path() + " in body is a forbidden property");
            }
            check(ofField, object.get(name), old == null ? null : old.get(name));
        }
        for (JsonNode name : schema.path("required")) {
            if (!object.value().has(name.asString(""))) {
                object.get(name.asString("")).required("");
            }
        }
    }

    /** @param parts {@code Items} or {@code Properties} */
    private static void size(JsonNode schema, Field container, String parts) {
        long least = Tree.number(schema, "min" + parts);
        if (container.size() < least) {
            container
                    .problems()
                    .invalid(
                            container.place(),
                            container.size(),
                            "%s in body should have at least %d %s"
                                    .formatted(container.place().path(), least, parts.toLowerCase(Locale.ROOT)));
        }
        container.maxItems(Math.clamp(Tree.numberOr(Long.MAX_VALUE, schema, "max" + parts), -1, Integer.MAX_VALUE));
    }

    private void array(JsonNode schema, Field array, @Nullable JsonNode old) {
        size(schema, array, "Items");
        String listType = isDefault ? "" : Tree.text(schema, SchemaKeywords.LIST_TYPE);
        boolean isMap = listType.equals("map");
        List<String> keys = Tree.texts(schema, SchemaKeywords.LIST_KEYS);
        Function<JsonNode, JsonNode> identity = item -> isMap ? keysOf(item, keys) : item;
        Map<JsonNode, JsonNode> oldItems = new HashMap<>();
        boolean isUnique = isMap || listType.equals("set");
        if (isUnique && old != null) {
            old.forEach(item -> oldItems.put(identity.apply(item), item));
            isUnique = oldItems.size() == old.size(); // a list that had duplicates may keep them
        }
        Set<JsonNode> seen = new HashSet<>();
        // Upstream puts a dot between the path of a default and an index.
        boolean hasDot = isDefault && array.place().equals(unattributed);
        for (Field item : (hasDot ? array.reportedAt(unattributed.path() + ".") : array).items()) {
            JsonNode key = identity.apply(valueOf(item));
            check(schema.path("items"), item, isMap ? oldItems.get(key) : null);
            if (isMap && item.isPresent() && !item.value().isObject()) {
                item.invalid("must be an object for an array of list-type map");
            } else if (isUnique && !seen.add(key)) {
                item.problems().duplicate(item.place(), key);
            }
        }
    }

    private static JsonNode keysOf(JsonNode item, List<String> keys) {
        ObjectNode found = Tree.object();
        keys.stream().filter(item::has).forEach(key -> found.set(key, item.get(key)));
        return found;
    }

    private void text(JsonNode schema, Field field) {
        String text = field.text();
        int length = text.codePointCount(0, text.length());
        String pattern = Tree.text(schema, "pattern");
        if (length > Tree.numberOr(Long.MAX_VALUE, schema, "maxLength")) {
            field.problems().tooLong(field.place(), (int) Tree.number(schema, "maxLength"));
        } else if (length < Tree.number(schema, "minLength")) {
            invalid(field, "should be at least %d chars long".formatted(Tree.number(schema, "minLength")));
        } else if (!pattern.isEmpty()) {
            pattern(pattern, field);
        }
        String format = Tree.text(schema, "format");
        if (!format.isEmpty() && !StringFormats.fits(format, text)) {
            wrongType(field, format, text);
        }
    }

    /** Validates a string against a pattern. A stored definition is not validated again, so its pattern may be invalid. */
    private void pattern(String pattern, Field field) {
        try {
            if (!patterns.of(pattern).matcher(field.text()).find()) {
                invalid(field, "should match '%s'".formatted(pattern));
            }
        } catch (PatternSyntaxException e) {
            invalid(field, "should match '%s', but pattern is invalid: %s".formatted(pattern, e.getMessage()));
        }
    }

    private void combinations(JsonNode schema, Field field, @Nullable JsonNode old) {
        List<ValidationErrors> any = results(schema.path("anyOf"), field, null);
        if (!any.isEmpty() && valid(any) == 0) {
            report(field, "must validate at least one schema (anyOf)", closest(schema.path("anyOf"), any, field));
        }
        List<ValidationErrors> one = results(schema.path("oneOf"), field, null);
        if (!one.isEmpty() && valid(one) == 0) {
            report(
                    field,
                    "must validate one and only one schema (oneOf). Found none valid",
                    closest(schema.path("oneOf"), one, field));
        } else if (valid(one) > 1) {
            report(
                    field,
                    "must validate one and only one schema (oneOf). Found %d valid alternatives".formatted(valid(one)),
                    List.of());
        }
        List<ValidationErrors> all = results(schema.path("allOf"), field, old);
        if (valid(all) < all.size()) {
            report(field, "must validate all the schemas (allOf)" + (valid(all) == 0 ? ". None validated" : ""), all);
        }
        if (Tree.has(schema, "not") && result(schema.path("not"), field, null).count() == 0) {
            report(field, "must not validate the schema (not)", List.of());
        }
    }

    private List<ValidationErrors> results(JsonNode schemas, Field field, @Nullable JsonNode old) {
        return schemas.isEmpty()
                ? List.of()
                : schemas.valueStream().map(each -> result(each, field, old)).toList();
    }

    private ValidationErrors result(JsonNode schema, Field field, @Nullable JsonNode old) {
        ValidationErrors found = new ValidationErrors();
        check(schema, Field.of(field.value(), field.place(), found), old);
        return found;
    }

    private static int valid(List<ValidationErrors> results) {
        int valid = 0;
        for (ValidationErrors each : results) {
            valid += each.count() == 0 ? 1 : 0;
        }
        return valid;
    }

    /** Only the errors of the first alternative that constrains the most fields of the value are reported. */
    private static List<ValidationErrors> closest(JsonNode alternatives, List<ValidationErrors> results, Field field) {
        int best = 0;
        for (int i = 1; i < results.size(); i++) {
            if (constrainedFields(alternatives.path(i), field.value())
                    > constrainedFields(alternatives.path(best), field.value())) {
                best = i;
            }
        }
        return List.of(results.get(best));
    }

    private static int constrainedFields(JsonNode schema, JsonNode value) {
        return schema.path("properties")
                .propertyStream()
                .filter(each -> value.has(each.getKey()))
                .mapToInt(each -> 1 + constrainedFields(each.getValue(), value.path(each.getKey())))
                .sum();
    }

    private void report(Field field, String detail, List<ValidationErrors> causes) {
        field.problems()
                .invalid(unattributed, "", "\"%s\" %s".formatted(field.place().path(), detail));
        causes.forEach(field.problems()::addAll);
    }
}
