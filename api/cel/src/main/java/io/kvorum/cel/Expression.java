package io.kvorum.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.types.CelKind;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A compiled expression. Immutable. */
public final class Expression {
    private static final int CHARACTERS_PER_STEP = 32;
    private static final int ELEMENTS_PER_STEP = 32;
    /**
     * The number of elements that count as one step in a list that a function call returns. The CEL library visits each element when it
     * converts the list.
     */
    private static final int MADE_ELEMENTS_PER_STEP = 4;

    static final String NO_KEY = "no such key: ";

    private final CelRuntime.@Nullable Program program;
    /** The checked syntax tree of the program. */
    private final @Nullable CelAbstractSyntaxTree tree;

    private final Set<String> variables;
    /** The compilation error, if there is no program. */
    private final String fault;

    Expression(CelRuntime.Program program, CelAbstractSyntaxTree tree, Set<String> variables) {
        this(program, tree, variables, "");
    }

    private Expression(
            CelRuntime.@Nullable Program program,
            @Nullable CelAbstractSyntaxTree tree,
            Set<String> variables,
            String fault) {
        this.program = program;
        this.tree = tree;
        this.variables = variables;
        this.fault = fault;
    }

    /** A stored expression that does not compile. Its evaluation always fails. */
    public static Expression broken(String fault) {
        return new Expression(null, null, Set.of(), fault);
    }

    /** Returns true if the expression references this variable. */
    public boolean uses(String variable) {
        return variables.contains(variable);
    }

    /**
     * Returns the worst-case cost of one evaluation, in the units of {@link CostBudget}.
     *
     * @param schemas of the variables
     */
    public double highestCost(Map<String, JsonNode> schemas) {
        return tree == null ? 0 : new CostEstimator(schemas, tree.getTypeMap()).cost(tree.getExpr());
    }

    /** Applies the checks that only new expressions must pass; a stored expression is evaluated without them. */
    public void checkNew() throws CompilationFailed {
        List<String> errors = tree == null ? List.of() : Expressions.staticErrors(tree);
        if (!errors.isEmpty()) {
            throw new CompilationFailed("compilation failed: " + errors.getFirst());
        }
    }

    /** The type of a variable that holds the result. */
    public ValueType resultType() {
        return tree == null ? ValueType.ANY : ValueType.ofResult(tree.getResultType());
    }

    /** True if the result is known to be a string or to be null. */
    public boolean isTextOrNull() {
        return tree != null
                && Set.of(CelKind.STRING, CelKind.NULL_TYPE)
                        .contains(tree.getResultType().kind());
    }

    /** @param values the variable values, as returned by {@link ValueType#read} or another expression */
    public Object evaluate(Map<String, ?> values, CostBudget budget) throws EvaluationFailed {
        if (program == null) {
            throw new EvaluationFailed(fault);
        }
        Meter meter = new Meter(budget.allowance());
        try {
            return program.trace(values, meter::count);
        } catch (CelEvaluationException e) {
            throw new EvaluationFailed(reason(e));
        } catch (Meter.Exceeded e) {
            throw new EvaluationFailed.TooExpensive();
        } finally {
            budget.spend(meter.steps);
        }
    }

    /** As {@link #evaluate}, but returns JSON. */
    public JsonNode json(Map<String, ?> values, CostBudget budget) throws EvaluationFailed {
        return Literals.json(evaluate(values, budget));
    }

    /** Adds this expression's text to a failure, unless the failure was caused by the cost limit or by a compilation error. */
    public EvaluationFailed named(EvaluationFailed failure) {
        return tree == null || failure instanceof EvaluationFailed.TooExpensive
                ? failure
                : new EvaluationFailed("expression '%s' resulted in error: %s"
                        .formatted(tree.getSource().getContent(), failure.getMessage()));
    }

    public boolean isTrue(Map<String, ?> values, CostBudget budget) throws EvaluationFailed {
        return Boolean.TRUE.equals(evaluate(values, budget));
    }

    /** Returns the error in the wording of cel-go, which users search for. */
    private static String reason(CelEvaluationException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        String message = String.valueOf(cause.getMessage());
        return switch (e.getErrorCode()) {
            case ATTRIBUTE_NOT_FOUND -> message.startsWith(NO_KEY) ? message : NO_KEY + message;
            case DIVIDE_BY_ZERO -> "division by zero";
            case NUMERIC_OVERFLOW -> "integer overflow";
            case OVERLOAD_NOT_FOUND -> "no such overload";
            case INDEX_OUT_OF_BOUNDS -> message.replace("Index out", "index out");
            default -> message;
        };
    }

    /** Counts the steps of one evaluation, and aborts it at the limit. */
    private static final class Meter {
        private final long most;
        private long steps;

        Meter(long most) {
            this.most = most;
        }

        void count(CelExpr expression, Object result) {
            if (expression.getKind() == Kind.CONSTANT) {
                return;
            }
            steps += 1 + steps(expression, result);
            if (steps > most) {
                throw new Exceeded();
            }
        }

        /** Returns true for the accumulator list of a macro such as {@code map}, which is only appended to. */
        private static boolean isGrowing(CelExpr expression) {
            return switch (expression.getKind()) {
                case IDENT -> expression.ident().name().startsWith("@");
                case CALL -> expression.call().args().stream().anyMatch(Meter::isGrowing);
                default -> false;
            };
        }

        /** Returns the cost in addition to the one step per subexpression. */
        private static int steps(CelExpr expression, Object value) {
            return switch (value) {
                case String text -> text.length() / CHARACTERS_PER_STEP;
                case Collection<?> list
                when !isGrowing(expression) ->
                    list.size() / (expression.getKind() == Kind.CALL ? MADE_ELEMENTS_PER_STEP : ELEMENTS_PER_STEP);
                default -> 0;
            };
        }

        /** Aborts an evaluation at the cost limit. It is an Error, because {@code &&} and {@code ||} continue after an exception. */
        private static final class Exceeded extends Error {
            private static final long serialVersionUID = 1;

            Exceeded() {
                super("the evaluation exceeded its cost limit", null, false, false);
            }
        }
    }
}
