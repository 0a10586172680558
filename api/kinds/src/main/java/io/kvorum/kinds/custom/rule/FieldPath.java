package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A path to a field of a schema, such as {@code .spec.replicas} or {@code ['a.b']}. Immutable.
 *
 * @param schema of that field
 */
public record FieldPath(List<Step> steps, JsonNode schema) {
    private static final Pattern STEP = Pattern.compile("\\.([^.\\[\\]]+)|\\['((?:[^'\\\\]|\\\\.)*)'\\]");

    /** @param isField whether the schema names it, unlike the key of a map */
    public record Step(String name, boolean isField) {}

    /** @return empty if the path is not in the schema */
    public static Optional<FieldPath> of(String text, JsonNode schema) {
        List<Step> steps = new ArrayList<>();
        Matcher matcher = STEP.matcher(text);
        JsonNode here = schema;
        int end = 0;
        while (end < text.length() && matcher.find(end) && matcher.start() == end) {
            String name = matcher.group(1) == null ? matcher.group(2).replaceAll("\\\\(.)", "$1") : matcher.group(1);
            boolean isField = Tree.has(here, "properties");
            here = isField ? Tree.at(here, "properties", name) : Tree.at(here, "additionalProperties");
            if (!here.isObject()) {
                return Optional.empty();
            }
            steps.add(new Step(name, isField));
            end = matcher.end();
        }
        return end < text.length() || steps.isEmpty() ? Optional.empty() : Optional.of(new FieldPath(steps, here));
    }

    ValidationPath below(ValidationPath place) {
        ValidationPath at = place;
        for (Step step : steps) {
            at = step.isField ? at.field(step.name) : at.key(step.name);
        }
        return at;
    }
}
