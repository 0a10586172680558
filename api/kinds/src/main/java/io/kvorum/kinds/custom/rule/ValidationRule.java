package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.cel.CompilationFailed;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.cel.Expression;
import io.kvorum.cel.Expressions;
import io.kvorum.cel.Scope;
import io.kvorum.cel.ValueType;
import io.kvorum.kinds.custom.rule.ExpressionRules.Before;
import io.kvorum.kinds.custom.rule.ExpressionRules.SelfType;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** One CEL rule of a schema. It is compiled on first use and cached while the definition is served. Thread-safe. */
final class ValidationRule {
    static final String FIELD = "x-kubernetes-validations";
    private static final String OLD = "oldSelf";
    private static final int LONGEST_MESSAGE = 5 * 1024;

    private final ObjectNode rule;
    private final SelfType self;
    private volatile @Nullable Compiled compiled;
    private volatile @Nullable CompilationFailed rejected;

    ValidationRule(ObjectNode rule, SelfType self) {
        this.rule = rule;
        this.self = self;
    }

    /** @param message the message expression; null if the rule has none, or if the message cannot be computed */
    private record Compiled(
            ValueType self, Expression test, @Nullable Expression message) {}

    /** Returns the compiled rule or throws its error. Either result is cached. */
    private Compiled compiled() throws CompilationFailed {
        CompilationFailed failure = rejected;
        if (failure != null) {
            throw failure;
        }
        Compiled known = compiled;
        if (known == null) {
            try {
                known = compileRule();
                compiled = known;
            } catch (CompilationFailed e) {
                rejected = e;
                throw e;
            }
        }
        return known;
    }

    private Compiled compileRule() throws CompilationFailed {
        ValueType type = self.type();
        Scope scope = scope(type);
        Expression test = Expressions.compile(Tree.text(rule, "rule"), scope, ValueType.BOOLEAN);
        return new Compiled(type, test, message(scope));
    }

    private Scope scope(ValueType type) {
        return Scope.EMPTY.with("self", type).with(OLD, isOldOptional() ? type.optional() : type);
    }

    private @Nullable Expression message(Scope scope) {
        try {
            return hasMessageExpression() ? compileMessage(scope) : null;
        } catch (CompilationFailed e) {
            return null; // the definition was rejected, or is stored and not validated again
        }
    }

    private Expression compileMessage(Scope scope) throws CompilationFailed {
        return Expressions.compile(Tree.text(rule, "messageExpression"), scope, ValueType.TEXT);
    }

    private boolean hasMessageExpression() {
        return !Tree.text(rule, "messageExpression").isEmpty();
    }

    private boolean isOldOptional() {
        return Tree.flag(rule, "optionalOldSelf");
    }

    /**
     * Reports the errors that make a definition with this rule invalid.
     *
     * @param list the path of an enclosing list whose elements cannot be correlated across an update, if any
     */
    void compile(@Nullable ValidationPath list, ValidationPath at, ValidationErrors problems) {
        try {
            compiled().test.checkNew();
            boolean usesOld = compiled().test.uses(OLD);
            if (usesOld && list != null) {
                problems.invalid(
                        at.field("rule"),
                        Tree.text(rule, "rule"),
                        "oldSelf cannot be used on the uncorrelatable portion of the schema within " + list.path());
            } else if (!usesOld && Tree.has(rule, "optionalOldSelf")) {
                problems.invalid(
                        at.field("optionalOldSelf"),
                        Tree.at(rule, "optionalOldSelf"),
                        "may not be set if oldSelf is not used in rule");
            }
        } catch (CompilationFailed e) {
            problems.invalid(at.field("rule"), rule, error(e, "cel expression must evaluate to a bool"));
        }
        if (hasMessageExpression()) {
            try {
                compileMessage(scope(self.type())).checkNew();
            } catch (CompilationFailed e) {
                problems.invalid(
                        at.field("messageExpression"),
                        rule,
                        "messageExpression " + error(e, "must evaluate to a string"));
            }
        }
    }

    /**
     * Returns the maximum cost of the rule and its message for one value; zero if they do not compile.
     *
     * @param schema of the value
     */
    Costs highestCosts(JsonNode schema) {
        try {
            Compiled known = compiled();
            Map<String, JsonNode> schemas = Map.of("self", schema, OLD, schema);
            double ofMessage = known.message == null ? 0 : known.message.highestCost(schemas);
            return new Costs(known.test.highestCost(schemas), ofMessage);
        } catch (CompilationFailed e) {
            return new Costs(0, 0);
        }
    }

    record Costs(double ofTest, double ofMessage) {}

    private static String error(CompilationFailed e, String ofType) {
        return String.valueOf(e.getMessage()).startsWith("must evaluate") ? ofType : e.getMessage() + "";
    }

    /** @param schema the schema of the value */
    void check(JsonNode schema, JsonNode value, Before before, ValidationPath at, Evaluation evaluation) {
        ValidationErrors problems = evaluation.problems();
        Compiled known;
        try {
            known = compiled();
        } catch (CompilationFailed e) {
            problems.invalid(at, "rule compile error: " + e.getMessage());
            return;
        }
        boolean usesOld = known.test.uses(OLD);
        if (usesOld && before.old() == null && !isOldOptional()) {
            return;
        }
        try {
            Map<String, Object> values = new HashMap<>();
            values.put("self", known.self.tryRead(value));
            if (usesOld) {
                readOld(known.self, before, values);
            }
            if (!known.test.isTrue(values, evaluation.budget()) && (usesOld || !before.isUnchanged())) {
                report(schema, value, at, message(known, values, before, evaluation), problems);
            }
        } catch (EvaluationFailed.TooExpensive e) {
            evaluation.end();
            problems.invalid(
                    at,
                    "'%s': no further validation rules will be run due to call cost exceeds limit for rule: %s"
                            .formatted(e.getMessage(), name()));
        } catch (EvaluationFailed e) {
            if (usesOld || !before.isUnchanged()) {
                problems.invalid(at, "%s evaluating rule: %s".formatted(e.getMessage(), name()));
            }
        }
    }

    /** Reads the old value only if the rule uses it: an unreadable old value must not block a valid update. */
    private void readOld(ValueType type, Before before, Map<String, Object> values) throws EvaluationFailed {
        JsonNode old = before.old();
        if (isOldOptional()) {
            values.put(OLD, type.optional().tryRead(old == null ? MissingNode.getInstance() : old));
        } else if (old != null) {
            values.put(OLD, type.tryRead(old));
        }
    }

    private String name() {
        String message = Tree.text(rule, "message").strip();
        return message.isEmpty() ? Tree.text(rule, "rule").strip() : message;
    }

    private String message(Compiled known, Map<String, Object> values, Before before, Evaluation evaluation) {
        if (known.message != null) {
            try {
                if (known.message.uses(OLD)) {
                    readOld(known.self, before, values);
                }
                String text = String.valueOf(known.message.evaluate(values, evaluation.budget()))
                        .strip();
                if (!text.isEmpty() && text.length() <= LONGEST_MESSAGE && !text.contains("\n")) {
                    return text;
                }
            } catch (EvaluationFailed e) {
                // fall back to the rule's static message
            }
        }
        return Tree.text(rule, "message").isBlank() ? "failed rule: " + name() : name();
    }

    private void report(JsonNode schema, JsonNode value, ValidationPath at, String message, ValidationErrors problems) {
        ValidationPath place = FieldPath.of(Tree.text(rule, "fieldPath"), schema)
                .map(path -> path.below(at))
                .orElse(at);
        switch (Tree.text(rule, "reason")) {
            case "FieldValueForbidden" -> problems.forbidden(place, message);
            case "FieldValueRequired" -> problems.required(place, message);
            case "FieldValueDuplicate" -> problems.duplicate(place, value);
            default -> {
                if (value.isContainer()) {
                    problems.invalid(place, message);
                } else if (value.isString()) {
                    problems.invalid(place, value.stringValue(), message);
                } else {
                    problems.invalid(place, value, message);
                }
            }
        }
    }
}
