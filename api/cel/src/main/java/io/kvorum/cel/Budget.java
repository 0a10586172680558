package io.kvorum.cel;

/**
 * What the rules for one request may still cost, in steps: one for each part of an expression that is computed, and more where it
 * touches long texts and lists. Upstream allows the same numbers. One thread.
 */
public final class Budget {
    private static final long FOR_REQUEST = 10_000_000;
    private static final long FOR_RULE = 1_000_000;

    private long left;

    private Budget(long left) {
        this.left = left;
    }

    public static Budget ofRequest() {
        return new Budget(FOR_REQUEST);
    }

    public boolean isSpent() {
        return left <= 0;
    }

    /** For one evaluation. */
    long allowance() {
        return Math.min(FOR_RULE, left);
    }

    void spend(long steps) {
        left -= steps;
    }
}
