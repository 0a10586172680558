package io.kvorum.cel;

/**
 * The remaining CEL cost budget of one request: one unit per evaluated subexpression, and more for long strings and lists. The limits
 * are upstream's. Not thread-safe.
 */
public final class CostBudget {
    private static final long FOR_REQUEST = 10_000_000;
    private static final long FOR_RULE = 1_000_000;

    private long left;

    private CostBudget(long left) {
        this.left = left;
    }

    public static CostBudget ofRequest() {
        return new CostBudget(FOR_REQUEST);
    }

    /** Returns the cost limit for one evaluation. */
    long allowance() {
        return Math.min(FOR_RULE, left);
    }

    void spend(long steps) {
        left -= steps;
    }
}
