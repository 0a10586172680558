package io.kvorum.model;

/** Assertions that are always enabled. A violation is a bug in Kvorum. */
public final class Invariant {
    private Invariant() {}

    /** @throws Violated when the condition does not hold */
    public static void check(boolean holds, String format, Object... values) {
        if (!holds) {
            throw new Violated(format.formatted(values));
        }
    }

    /**
     * A bug in Kvorum. If thrown while a Raft log entry is applied, it stops the process, because skipping the entry would make the
     * members' histories diverge.
     */
    public static final class Violated extends IllegalStateException {
        Violated(String message) {
            super(message);
        }
    }
}
