package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.cel.Budget;

/** The evaluation of all CEL rules for one object, which share a cost budget. Not thread-safe. */
final class Evaluation {
    private final Problems problems;
    private final Budget budget = Budget.ofRequest();
    private boolean isOver;

    Evaluation(Problems problems) {
        this.problems = problems;
    }

    Problems problems() {
        return problems;
    }

    Budget budget() {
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
