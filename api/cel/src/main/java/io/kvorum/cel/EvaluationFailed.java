package io.kvorum.cel;

/** Thrown when an expression fails at run time, for example on a missing field. */
public class EvaluationFailed extends Exception {
    private static final long serialVersionUID = 1;

    EvaluationFailed(String message) {
        super(message);
    }

    /** The cost limit was exceeded. */
    public static final class TooExpensive extends EvaluationFailed {
        private static final long serialVersionUID = 1;

        TooExpensive() {
            super("operation cancelled: actual cost limit exceeded");
        }
    }
}
