package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.cel.CostBudget;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.kinds.extension.PolicyExpressions;
import io.kvorum.kinds.extension.PolicyExpressions.Condition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The {@code matchConditions} of a webhook or policy, compiled at the first matching request. Thread-safe. */
public final class MatchConditions {
    private final List<ObjectNode> written;
    private volatile @Nullable List<Condition> compiled;

    /** @param written the conditions, each with a {@code name} and an {@code expression} */
    public MatchConditions(List<ObjectNode> written) {
        this.written = List.copyOf(written);
    }

    public boolean isEmpty() {
        return written.isEmpty();
    }

    /** Evaluates the conditions like {@link #areMet(List, Map, Budget)}. */
    public boolean areMet(Map<String, ?> values) throws EvaluationFailed {
        List<Condition> conditions = compiled;
        if (conditions == null) {
            conditions =
                    PolicyExpressions.conditions(written, ValidationPath.of("matchConditions"), new ValidationErrors());
            compiled = conditions;
        }
        return areMet(conditions, values, CostBudget.ofRequest());
    }

    /**
     * Returns true if all conditions are true. A false condition takes precedence over errors in others.
     *
     * @throws EvaluationFailed if none is false and one fails
     */
    public static boolean areMet(List<Condition> conditions, Map<String, ?> values, CostBudget budget)
            throws EvaluationFailed {
        EvaluationFailed failure = null;
        for (Condition condition : conditions) {
            try {
                if (!condition.test().isTrue(values, budget)) {
                    return false;
                }
            } catch (EvaluationFailed e) {
                failure = condition.test().named(e);
            }
        }
        if (failure != null) {
            throw failure;
        }
        return true;
    }
}
