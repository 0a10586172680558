package io.kvorum.cel;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Estimates the worst-case cost of an expression for a schema, in cel-go's units: one per step and one per ten characters read,
 * multiplied by list sizes. Unknown sizes are underestimated, so that no rule that upstream accepts is rejected. One instance per
 * expression, not thread-safe.
 */
final class CostEstimator {
    private static final double PER_CHARACTER = 0.1;
    private static final double PER_PATTERN_CHARACTER = 0.25;
    private static final double NEW_LIST = 10;
    private static final double NEW_MAP = 30;
    private static final double NEW_OBJECT = 40;
    private static final double PERMISSION_CHECK = 350_000;

    private static final Set<String> COMPARISONS = Set.of("_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_");
    /** Functions that scan a string once and return a string of similar length. */
    private static final Set<String> OF_TEXT = Set.of(
            "lowerAscii",
            "upperAscii",
            "substring",
            "trim",
            "replace",
            "split",
            "url",
            "ip",
            "isIP",
            "cidr",
            "isCIDR",
            "quantity",
            "isQuantity",
            "semver",
            "isSemver");

    /** Functions for whose result upstream knows no size. */
    private static final Set<String> UNSIZED =
            Set.of("value", "orValue", "format", "getScheme", "getHost", "getHostname", "getPort", "getEscapedPath");

    private static final Set<CelKind> SIZED_TYPES = Set.of(CelKind.STRING, CelKind.BYTES, CelKind.LIST, CelKind.MAP);
    private static final Set<CelKind> NUMBERS = Set.of(CelKind.INT, CelKind.UINT, CelKind.DOUBLE);
    private static final double NO_LIMIT = 0x1p64;

    private static final Set<String> OF_LIST = Set.of("isSorted", "sum", "max", "min", "indexOf", "lastIndexOf");

    /**
     * Size bounds of a value.
     *
     * @param size maximum characters or elements
     * @param schema missing if its parts are unknown
     * @param element of a list that the expression builds; null if the schema describes it
     */
    private record Value(
            double size, JsonNode schema, @Nullable Value element) {
        static final Value UNKNOWN = new Value(1, MissingNode.getInstance(), null);
        static final Value KEY = new Value(0, MissingNode.getInstance(), null);

        static Value of(JsonNode schema) {
            return schema.isMissingNode() ? UNKNOWN : new Value(SchemaSizes.most(schema), schema, null);
        }

        static Value sized(double size) {
            return new Value(size, MissingNode.getInstance(), null);
        }

        Value part(String name) {
            JsonNode field = Tree.at(schema, "properties", FieldNames.unescape(name));
            return of(field.isMissingNode() ? Tree.at(schema, "additionalProperties") : field);
        }

        boolean isMap() {
            return Tree.at(schema, "additionalProperties").isObject();
        }

        Value elements() {
            return element != null ? element : of(Tree.at(schema, isMap() ? "additionalProperties" : "items"));
        }
    }

    private record Estimate(double cost, Value value) {}

    private final Map<String, Value> variables = new HashMap<>();

    private final Map<Long, CelType> types;

    /**
     * @param schemas of the variables
     * @param types of the subexpressions, by ID
     */
    CostEstimator(Map<String, JsonNode> schemas, Map<Long, CelType> types) {
        this.types = types;
        schemas.forEach((name, schema) -> variables.put(name, Value.of(schema)));
    }

    double cost(CelExpr expression) {
        return estimate(expression).cost;
    }

    private Estimate estimate(CelExpr expression) {
        return switch (expression.getKind()) {
            case CONSTANT -> new Estimate(0, constant(expression.constant()));
            case IDENT ->
                new Estimate(1, variables.getOrDefault(expression.ident().name(), Value.UNKNOWN));
            case SELECT -> {
                Estimate operand = estimate(expression.select().operand());
                yield new Estimate(
                        expression.select().testOnly() ? 0 : operand.cost + 1,
                        operand.value.part(expression.select().field()));
            }
            case CALL -> {
                Estimate call = call(expression.call());
                double traversal = expression.call().function().equals("join") ? looked(NO_LIMIT) : 0;
                yield isUnsized(expression) ? new Estimate(call.cost + traversal, Value.sized(NO_LIMIT)) : call;
            }
            case LIST -> {
                double cost = NEW_LIST;
                Value longest = Value.UNKNOWN;
                for (CelExpr each : expression.list().elements()) {
                    Estimate element = estimate(each);
                    cost += element.cost;
                    longest = longer(longest, element.value);
                }
                int size = expression.list().elements().size();
                yield new Estimate(cost, new Value(size, MissingNode.getInstance(), longest));
            }
            case MAP -> {
                double cost = NEW_MAP;
                for (CelExpr.CelMap.Entry each : expression.map().entries()) {
                    cost += cost(each.key()) + cost(each.value());
                }
                yield new Estimate(cost, Value.sized(expression.map().entries().size()));
            }
            case STRUCT -> {
                double cost = NEW_OBJECT;
                for (CelExpr.CelStruct.Entry each : expression.struct().entries()) {
                    cost += cost(each.value());
                }
                yield new Estimate(cost, Value.UNKNOWN);
            }
            case COMPREHENSION -> comprehension(expression.comprehension());
            case NOT_SET -> new Estimate(0, Value.UNKNOWN);
        };
    }

    private boolean isUnsized(CelExpr expression) {
        CelCall call = expression.call();
        return switch (call.function()) {
            case "string" -> NUMBERS.contains(type(call.args().getFirst()).kind());
            case "join" ->
                call.target()
                        .filter(list -> list.getKind() == CelExpr.ExprKind.Kind.LIST
                                ? !list.list().elements().isEmpty()
                                : list.callOrDefault().function().equals("split"))
                        .isPresent();
            default ->
                UNSIZED.contains(call.function())
                        && SIZED_TYPES.contains(type(expression).kind());
        };
    }

    private CelType type(CelExpr expression) {
        return types.getOrDefault(expression.id(), SimpleType.DYN);
    }

    /** Returns true for an optional value that is not a variable. Upstream knows the size of an optional value only if it is a variable. */
    private boolean isComputedOptional(CelExpr expression) {
        return type(expression) instanceof OptionalType && expression.getKind() != CelExpr.ExprKind.Kind.IDENT;
    }

    private static Value constant(CelConstant constant) {
        return constant.getKind() == CelConstant.Kind.STRING_VALUE
                ? Value.sized(constant.stringValue().length())
                : Value.UNKNOWN;
    }

    private static Value longer(Value one, Value other) {
        return one.size >= other.size ? one : other;
    }

    private Estimate comprehension(CelComprehension each) {
        Estimate range = estimate(each.iterRange());
        Estimate start = estimate(each.accuInit());
        Map<String, Value> outer = new HashMap<>(variables);
        Value elements = range.value.elements();
        variables.put(each.accuVar(), start.value);
        if (each.iterVar2().isEmpty()) {
            variables.put(each.iterVar(), range.value.isMap() ? Value.KEY : elements);
        } else {
            variables.put(each.iterVar(), Value.KEY);
            variables.put(each.iterVar2(), elements);
        }
        Estimate step = estimate(each.loopStep());
        double perElement = cost(each.loopCondition()) + step.cost;
        double result = cost(each.result());
        variables.clear();
        variables.putAll(outer);
        boolean makesList = each.accuInit().getKind() == CelExpr.ExprKind.Kind.LIST;
        return new Estimate(
                range.cost + start.cost + range.value.size * perElement + result,
                makesList ? new Value(range.value.size, MissingNode.getInstance(), step.value.element) : start.value);
    }

    private Estimate call(CelCall call) {
        List<Estimate> operands = new ArrayList<>();
        call.target().ifPresent(target -> operands.add(estimate(target)));
        call.args().forEach(argument -> operands.add(estimate(argument)));
        double before = operands.stream().mapToDouble(Estimate::cost).sum();
        String name = call.function();
        if (operands.isEmpty()) {
            return new Estimate(1, Value.UNKNOWN);
        }
        Value first = operands.getFirst().value;
        Value last = operands.getLast().value;
        if (COMPARISONS.contains(name)) {
            boolean isUnsized = call.args().stream().allMatch(this::isComputedOptional);
            return new Estimate(before + looked(isUnsized ? NO_LIMIT : Math.min(first.size, last.size)), Value.UNKNOWN);
        } else if (OF_TEXT.contains(name)) {
            return new Estimate(before + looked(first.size), Value.sized(first.size));
        } else if (OF_LIST.contains(name)) {
            return new Estimate(before + Math.max(1, first.size * PER_CHARACTER), first);
        }
        return switch (name) {
            case "_&&_", "_||_" -> new Estimate(before, Value.UNKNOWN);
            case "_?_:_" -> {
                Estimate yes = operands.get(1);
                Estimate no = operands.get(2);
                yield new Estimate(operands.getFirst().cost + Math.max(yes.cost, no.cost), longer(yes.value, no.value));
            }
            case "_[_]", "_[?_]" -> new Estimate(before + 1, first.elements());
            case "@in" -> new Estimate(before + (last.isMap() ? 1 : last.size), Value.UNKNOWN);
            case "_+_" -> {
                boolean isList = first.element != null || Tree.has(first.schema, "items");
                Value joined =
                        new Value(first.size + last.size, first.schema, longer(first.elements(), last.elements()));
                yield new Estimate(before + (isList ? 1 : looked(joined.size)), joined);
            }
            case "matches", "find", "findAll" ->
                new Estimate(
                        before + looked(first.size + 1) * Math.ceil(operands.get(1).value.size * PER_PATTERN_CHARACTER),
                        Value.sized(first.size));
            case "contains" -> new Estimate(before + looked(first.size) * looked(last.size), Value.UNKNOWN);
            case "startsWith", "endsWith" -> new Estimate(before + looked(last.size), Value.UNKNOWN);
            case "check" -> new Estimate(before + PERMISSION_CHECK, Value.UNKNOWN);
            default -> new Estimate(before + 1, Value.UNKNOWN);
        };
    }

    /** Returns the cost of reading this many characters. */
    private static double looked(double characters) {
        return Math.ceil(characters * PER_CHARACTER);
    }
}
