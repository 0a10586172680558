package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.cel.CostBudget;

/** The evaluation of all CEL rules for one object, which share a cost budget. Not thread-safe. */
final class Evaluation {
    private final ValidationErrors problems;
    private final CostBudget budget = CostBudget.ofRequest();
    private boolean isOver;

    Evaluation(ValidationErrors problems) {
        this.problems = problems;
    }

    ValidationErrors problems() {
        return problems;
    }

    CostBudget budget() {
        return budget;
    }

    /** Returns true if no further rules are evaluated. */
    boolean isOver() {
        return isOver;
    }

    void end() {
        isOver = true;
    }
}
