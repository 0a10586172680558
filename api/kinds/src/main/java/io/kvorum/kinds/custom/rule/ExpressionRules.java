package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.cel.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The CEL rules ({@code x-kubernetes-validations}) of a schema and its nested schemas; subtrees without rules are omitted. Rules are
 * compiled lazily. Thread-safe.
 */
public final class ExpressionRules {
    private final JsonNode schema;
    private final List<ValidationRule> own = new ArrayList<>();
    private final List<ExpressionRules> combined = new ArrayList<>();
    private final Map<String, ExpressionRules> fields = new TreeMap<>();
    private final @Nullable ExpressionRules others;
    private final @Nullable ExpressionRules items;

    /** @return empty if the schema has no CEL validation rules */
    public static Optional<ExpressionRules> of(JsonNode schema, boolean isResource) {
        return of(schema, schema, isResource);
    }

    /** @param structure the schema that declares the types; inside an allOf, it differs from the schema that has the rules */
    private static Optional<ExpressionRules> of(JsonNode schema, JsonNode structure, boolean isResource) {
        ExpressionRules rules = new ExpressionRules(schema, structure, isResource);
        boolean isEmpty = rules.own.isEmpty()
                && rules.combined.isEmpty()
                && rules.fields.isEmpty()
                && rules.others == null
                && rules.items == null;
        return isEmpty ? Optional.empty() : Optional.of(rules);
    }

    private ExpressionRules(JsonNode schema, JsonNode structure, boolean isResource) {
        this.schema = structure;
        List<ObjectNode> written = Tree.objects(schema, ValidationRule.FIELD);
        SelfType self = new SelfType(structure, isResource);
        written.forEach(each -> own.add(new ValidationRule(each, self)));
        for (JsonNode each : Tree.list(schema, "allOf")) {
            of(each, structure, isResource).ifPresent(combined::add);
        }
        for (Map.Entry<String, JsonNode> property :
                Tree.at(schema, "properties").properties()) {
            of(property.getValue(), Tree.at(structure, "properties", property.getKey()), false)
                    .ifPresent(rules -> fields.put(property.getKey(), rules));
        }
        this.others = part(schema, structure, "additionalProperties");
        this.items = part(schema, structure, "items");
    }

    private static @Nullable ExpressionRules part(JsonNode schema, JsonNode structure, String part) {
        JsonNode ofPart = Tree.at(schema, part);
        return ofPart.isObject() ? of(ofPart, Tree.at(structure, part), false).orElse(null) : null;
    }

    /** The type of {@code self}, created when the first rule is compiled. */
    record SelfType(JsonNode schema, boolean isResource) {
        boolean isKnown() {
            return ValueType.of("object", schema, isResource).isPresent();
        }

        ValueType type() {
            return ValueType.of("object", schema, isResource).orElse(ValueType.ANY);
        }
    }

    /** @param before null for a new object */
    public void check(JsonNode value, @Nullable JsonNode before, ValidationPath at, ValidationErrors problems) {
        check(value, new Before(value, before, null), at, new Evaluation(problems));
    }

    /**
     * A value before the update.
     *
     * @param old null if there was none or it cannot be correlated
     */
    record Before(
            JsonNode value,
            @Nullable JsonNode old,
            @Nullable Before around) {
        /** Validation ratcheting: an update need not fix an unchanged value that earlier rules accepted. */
        boolean isUnchanged() {
            return old != null ? value.equals(old) : around != null && around.isUnchanged();
        }

        Before part(JsonNode part, @Nullable JsonNode oldPart) {
            return new Before(part, oldPart, this);
        }
    }

    private void check(JsonNode value, Before before, ValidationPath at, Evaluation evaluation) {
        if (value.isNull()) {
            return;
        }
        for (ValidationRule rule : own) {
            if (evaluation.isOver()) {
                return;
            }
            rule.check(schema, value, before, at, evaluation);
        }
        combined.forEach(each -> each.check(value, before, at, evaluation));
        switch (value) {
            case ObjectNode object -> object(object, before, at, evaluation);
            case ArrayNode array -> array(array, before, at, evaluation);
            default -> {}
        }
    }

    private void object(ObjectNode object, Before before, ValidationPath at, Evaluation evaluation) {
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            String name = entry.getKey();
            ExpressionRules known = fields.get(name);
            JsonNode old = before.old() == null ? null : before.old().get(name);
            Before part = before.part(entry.getValue(), old);
            if (known != null) {
                known.check(entry.getValue(), part, at.field(name), evaluation);
            } else if (others != null) {
                others.check(entry.getValue(), part, at.key(name), evaluation);
            }
        }
    }

    /** Evaluates the rules for the elements of a list. Only elements with keys can be correlated across an update. */
    private void array(ArrayNode array, Before before, ValidationPath at, Evaluation evaluation) {
        if (items == null) {
            return;
        }
        List<String> keys = Tree.texts(schema, "x-kubernetes-list-map-keys");
        Map<List<JsonNode>, JsonNode> old = new HashMap<>();
        if (before.old() != null && !keys.isEmpty()) {
            before.old().forEach(item -> old.put(identity(item, keys), item));
        }
        for (int i = 0; i < array.size(); i++) {
            JsonNode item = array.get(i);
            items.check(item, before.part(item, old.get(identity(item, keys))), at.index(i), evaluation);
        }
    }

    private static List<JsonNode> identity(JsonNode item, List<String> keys) {
        return keys.stream().<JsonNode>map(item::path).toList();
    }
}
