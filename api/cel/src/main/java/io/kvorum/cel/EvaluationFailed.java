package io.kvorum.cel;

/** An expression that gave no value, for it met what it does not expect, such as a missing field. */
public class EvaluationFailed extends Exception {
    private static final long serialVersionUID = 1;

    EvaluationFailed(String message) {
        super(message);
    }

    /** It has cost more than it may. */
    public static final class TooExpensive extends EvaluationFailed {
        private static final long serialVersionUID = 1;

        TooExpensive() {
            super("operation cancelled: actual cost limit exceeded");
        }
    }
}
