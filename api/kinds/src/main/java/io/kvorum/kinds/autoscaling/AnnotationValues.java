package io.kvorum.kinds.autoscaling;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.pod.ResourceRules;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Parses the JSON in the annotations of autoscaling/v1, which the request decoder has not checked. Stateless. */
final class AnnotationValues {
    private static final JsonMapper JSON = new JsonMapper();
    /** The names are in lower case, because upstream reads them in any case. */
    private static final Set<String> OBJECTS = Set.of(
            "object",
            "pods",
            "resource",
            "containerresource",
            "external",
            "target",
            "selector",
            "metricselector",
            "scaleup",
            "scaledown");

    private static final Set<String> INTEGERS = Set.of(
            "value",
            "periodseconds",
            "stabilizationwindowseconds",
            "targetaverageutilization",
            "currentaverageutilization");

    private AnnotationValues() {}

    /** Returns an object or a list of objects, or a missing node if the JSON is malformed or has a value of the wrong type. */
    static JsonNode parse(String json) {
        try {
            JsonNode value = JSON.readTree(json);
            return isObject(value) || isListOfObjects(value) ? value : MissingNode.getInstance();
        } catch (JacksonException | DateTimeParseException e) {
            return MissingNode.getInstance();
        }
    }

    private static boolean isListOfObjects(JsonNode value) {
        return value.isArray() && value.valueStream().allMatch(AnnotationValues::isObject);
    }

    private static boolean isObject(JsonNode value) {
        return value.isObject()
                && value.propertyStream()
                        .allMatch(field -> field.getValue().isNull()
                                || fits(field.getKey().toLowerCase(Locale.ROOT), field.getValue()));
    }

    private static boolean fits(String name, JsonNode value) {
        return switch (name) {
            case "policies", "matchexpressions" -> isListOfObjects(value);
            case "values" -> value.isArray() && value.valueStream().allMatch(JsonNode::isString);
            case "matchlabels" -> value.isObject() && value.valueStream().allMatch(JsonNode::isString);
            case "lasttransitiontime" ->
                value.isString() && !Instant.parse(value.stringValue()).isBefore(Instant.EPOCH);
            case String _ when OBJECTS.contains(name) -> isObject(value);
            case String _ when INTEGERS.contains(name) -> value.isInt();
            case String _
            when name.endsWith("value") || name.equals("tolerance") ->
                ResourceRules.quantity(Tree.scalar(value)).isPresent();
            default -> value.isString();
        };
    }
}
