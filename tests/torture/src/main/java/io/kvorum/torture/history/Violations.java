package io.kvorum.torture.history;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The violations found so far. Thread-safe. */
public final class Violations {
    private static final int MOST = 50;

    private final List<Violation> violations = new CopyOnWriteArrayList<>();

    /** A violated guarantee and its evidence. */
    public record Violation(String promise, String evidence) {
        @Override
        public String toString() {
            return promise + ": " + evidence;
        }
    }

    public void broken(String promise, String evidence) {
        if (violations.size() < MOST) {
            violations.add(new Violation(promise, evidence));
        }
    }

    public boolean isClean() {
        return violations.isEmpty();
    }

    public List<Violation> violations() {
        return List.copyOf(violations);
    }
}
