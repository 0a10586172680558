package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Finds where an apply configuration does not fit its schema: unknown fields, wrong types, duplicate keys. Single-use and not thread-safe. */
final class ConfigurationCheck {
    private static final int MAX_PROBLEMS = 20;
    private static final int MAX_CHARS = 500;

    private final List<String> problems = new ArrayList<>();

    private ConfigurationCheck() {}

    /** Returns the schema violations, each in a form such as {@code .spec.more: field not declared in schema}. */
    static List<String> problems(JsonNode configuration, OwnershipSchema shape) {
        ConfigurationCheck check = new ConfigurationCheck();
        check.value(configuration, shape, "");
        return check.problems;
    }

    private void value(JsonNode value, OwnershipSchema shape, String path) {
        if (value.isNull()) {
            return;
        }
        switch (shape.type()) {
            case FieldType.Reference _, FieldType.MapOf _ -> object(value, shape, path);
            case FieldType.ListOf _ -> list(value, shape, path);
            case FieldType.Scalar scalar -> scalar(value, scalar.form(), path);
            case FieldType.Free() -> {}
        }
    }

    private void object(JsonNode object, OwnershipSchema shape, String path) {
        if (!object.isObject()) {
            report(path, "expected map, got &{%s}".formatted(shown(object)));
        }
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            String name = entry.getKey();
            if (shape.declares(name) || shape.isOpen()) {
                value(entry.getValue(), shape.field(name), path + "." + name);
            } else {
                report(path + "." + name, "field not declared in schema");
            }
        }
    }

    private void list(JsonNode list, OwnershipSchema shape, String path) {
        if (!list.isArray()) {
            report(path, "expected list, got &{%s}".formatted(shown(list)));
            return;
        }
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < list.size(); i++) {
            JsonNode item = list.get(i);
            if (!shape.isAssociative()) {
                value(item, shape.item(), path + "[" + i + "]");
                continue;
            }
            String problem = keyProblem(item, shape);
            if (!problem.isEmpty()) {
                report(path, "element %d: %s".formatted(i, problem));
                return;
            }
            String element = shape.element(item);
            if (!seen.add(element)) {
                report(path, "duplicate entries for key " + PathElement.text(element));
            }
            value(item, shape.item(), path + PathElement.text(element));
        }
    }

    private static String keyProblem(JsonNode item, OwnershipSchema list) {
        if (list.keyFields().isEmpty()) {
            return item.isNull() ? "associative list without keys has an element that's an explicit null" : "";
        }
        if (!item.isObject()) {
            return "associative list with keys may not have " + (item.isNull() ? "a null element" : "non-map elements");
        }
        return list.keys(item).isEmpty()
                ? "associative list with keys has an element that omits all key fields [\"%s\"] (and doesn't have default values for any key fields)"
                        .formatted(String.join("\" \"", list.keyFields()))
                : "";
    }

    private void scalar(JsonNode value, Form form, String path) {
        String problem = switch (form) {
            case STRING, BASE64 ->
                value.isString() ? "" : "expected string, got &value.valueUnstructured{Value:%s}".formatted(value);
            case BOOLEAN -> value.isBoolean() ? "" : "expected boolean, got &{%s}".formatted(shown(value));
            case INT32, INT64, DOUBLE ->
                value.isNumber() ? "" : "expected numeric (int or float), got " + goType(value);
            case QUANTITY, INT_OR_STRING, TIME, MICRO_TIME, DURATION ->
                value.isValueNode() ? "" : "expected any scalar, got &{%s}".formatted(value);
        };
        if (!problem.isEmpty()) {
            report(path, problem);
        }
    }

    private static String goType(JsonNode value) {
        if (value.isValueNode()) {
            return value.isString() ? "string" : "bool";
        }
        return value.isArray() ? "[]interface {}" : "map[string]interface {}";
    }

    private static String shown(JsonNode value) {
        return value.isString() ? value.stringValue() : value.toString();
    }

    private void report(String path, String problem) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(shortened(path) + ": " + shortened(problem));
        }
    }

    private static String shortened(String text) {
        return text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
    }
}
