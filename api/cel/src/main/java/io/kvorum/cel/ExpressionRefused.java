package io.kvorum.cel;

/** Thrown when an expression does not compile or has the wrong type. The message shows the position. */
public final class ExpressionRefused extends Exception {
    private static final long serialVersionUID = 1;

    ExpressionRefused(String message) {
        super(message);
    }
}
