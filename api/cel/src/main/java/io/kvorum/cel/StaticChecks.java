package io.kvorum.cel;

import com.google.re2j.PatternSyntaxException;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import io.kvorum.model.GoDuration;
import io.kvorum.model.regex.BoundedRegex;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds what Kubernetes rejects in a new expression although its types are correct: invalid literal arguments, list and map literals
 * of mixed types, and functions that Kubernetes does not have. Stored expressions are not subject to these checks. One
 * instance per expression, not thread-safe.
 */
final class StaticChecks {
    private static final Set<String> CONVERSIONS = Set.of("int", "uint", "double", "bool", "duration", "timestamp");
    private static final Set<String> WITH_PATTERN = Set.of("matches", "find", "findAll");
    private static final Map<String, Set<CelKind>> CLAUSE_TYPES = Map.of(
            "d", Set.of(CelKind.INT, CelKind.UINT),
            "o", Set.of(CelKind.INT, CelKind.UINT),
            "b", Set.of(CelKind.INT, CelKind.UINT, CelKind.BOOL),
            "x", Set.of(CelKind.INT, CelKind.UINT, CelKind.STRING, CelKind.BYTES),
            "X", Set.of(CelKind.INT, CelKind.UINT, CelKind.STRING, CelKind.BYTES),
            "f", Set.of(CelKind.DOUBLE, CelKind.STRING),
            "e", Set.of(CelKind.DOUBLE, CelKind.STRING),
            "s", Set.copyOf(EnumSet.complementOf(EnumSet.of(CelKind.STRUCT, CelKind.OPAQUE))));

    private final CelAbstractSyntaxTree tree;
    private final CelRuntime runtime;
    private final List<String> errors = new ArrayList<>();

    private StaticChecks(CelAbstractSyntaxTree tree, CelRuntime runtime) {
        this.tree = tree;
        this.runtime = runtime;
    }

    static List<String> errors(CelAbstractSyntaxTree tree, CelRuntime runtime) {
        StaticChecks checks = new StaticChecks(tree, runtime);
        CelNavigableAst.fromAst(tree).getRoot().allNodes().forEach(checks::check);
        return List.copyOf(checks.errors);
    }

    private void check(CelNavigableExpr node) {
        CelExpr expression = node.expr();
        if (node.getKind() == Kind.CALL) {
            call(expression);
        } else if (node.getKind() == Kind.LIST && !isInFormatCall(node)) {
            CelExpr.CelList list = expression.list();
            sameType(IntStream.range(0, list.elements().size())
                    .mapToObj(i ->
                            type(list.elements().get(i), list.optionalIndices().contains(i))));
        } else if (node.getKind() == Kind.MAP && !isInFormatCall(node)) {
            sameType(expression.map().entries().stream().map(each -> type(each.key(), false)));
            sameType(expression.map().entries().stream().map(each -> type(each.value(), each.optionalEntry())));
        }
    }

    private static boolean isInFormatCall(CelNavigableExpr node) {
        return node.parent()
                .filter(parent -> (parent.getKind() == Kind.CALL
                                && parent.expr().call().function().equals("format"))
                        || isInFormatCall(parent))
                .isPresent();
    }

    private CelType type(CelExpr expression, boolean isOptional) {
        CelType type = tree.getType(expression.id()).orElse(SimpleType.DYN);
        return (isOptional && type instanceof OptionalType) ? type.parameters().getFirst() : type;
    }

    private void sameType(Stream<CelType> types) {
        List<String> names = types.map(CelTypes::format).distinct().limit(2).toList();
        if (names.size() > 1) {
            errors.add("expected type '%s' but found '%s'".formatted(names.getFirst(), names.getLast()));
        }
    }

    private void call(CelExpr expression) {
        CelExpr.CelCall call = expression.call();
        List<CelExpr> operands =
                Stream.concat(call.target().stream(), call.args().stream()).toList();
        String name = call.function();
        if (CONVERSIONS.contains(name) && operands.getFirst().getKind() == Kind.CONSTANT) {
            conversion(expression, operands.getFirst());
        } else if (WITH_PATTERN.contains(name) && isText(operands.get(1))) {
            pattern(operands.get(1).constant().stringValue());
        } else if (name.equals("format")
                && isText(operands.getFirst())
                && operands.getLast().getKind() == Kind.LIST) {
            format(
                    operands.getFirst().constant().stringValue(),
                    operands.getLast().list().elements());
        } else if (name.equals("reverse") && type(operands.getFirst(), false).equals(SimpleType.STRING)) {
            errors.add("found no matching overload for 'reverse' applied to 'string.()'");
        } else if (name.equals("sign") && call.target().isPresent()) {
            errors.add("found no matching overload for 'sign' applied to 'kubernetes.Quantity.()'");
        }
    }

    private static boolean isText(CelExpr expression) {
        return expression.getKind() == Kind.CONSTANT
                && expression.constant().getKind() == CelConstant.Kind.STRING_VALUE;
    }

    private void conversion(CelExpr call, CelExpr argument) {
        String name = call.call().function();
        boolean isValid = (name.equals("duration") && isText(argument))
                ? GoDuration.read(argument.constant().stringValue()).isPresent()
                : canEvaluate(call);
        if (!isValid) {
            errors.add("invalid %s argument".formatted(name));
        }
    }

    private boolean canEvaluate(CelExpr call) {
        try {
            runtime.createProgram(CelAbstractSyntaxTree.newCheckedAst(
                            call, tree.getSource(), tree.getReferenceMap(), tree.getTypeMap()))
                    .eval();
            return true;
        } catch (CelEvaluationException e) {
            return false;
        }
    }

    /**
     * Validates a regular expression by compiling it without its repetition counts, which could expand to more instructions than fit in
     * memory.
     */
    private void pattern(String pattern) {
        try {
            BoundedRegex.compile(pattern.replaceAll("(?<!\\\\x)\\{(?:1000|\\d{1,3})(?:,(?:1000|\\d{0,3}))?}", "{1}"));
        } catch (PatternSyntaxException e) {
            errors.add("invalid regular expression: " + e.getDescription());
        }
    }

    private void format(String format, List<CelExpr> arguments) {
        List<String> verbs = StringFormat.CLAUSE
                .matcher(format)
                .results()
                .filter(clause -> !clause.group().equals("%%"))
                .map(clause -> clause.group(2))
                .toList();
        if (verbs.size() != arguments.size()) {
            errors.add("wrong number of arguments supplied to string.format (expected %d, got %d)"
                    .formatted(verbs.size(), arguments.size()));
            return;
        }
        for (int i = 0; i < verbs.size(); i++) {
            Set<CelKind> allowed = CLAUSE_TYPES.get(verbs.get(i));
            CelType type = type(arguments.get(i), false);
            if (allowed == null) {
                errors.add("unrecognized formatting clause \"%s\"".formatted(verbs.get(i)));
            } else if (type.kind() != CelKind.DYN && !allowed.contains(type.kind())) {
                errors.add("error during formatting: clause %%%s cannot be used on %s"
                        .formatted(verbs.get(i), type.name()));
            }
        }
    }
}
