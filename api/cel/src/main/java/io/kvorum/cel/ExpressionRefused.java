package io.kvorum.cel;

/** A text that is no expression, or not one of the wanted type; the message shows the place. */
public final class ExpressionRefused extends Exception {
    private static final long serialVersionUID = 1;

    ExpressionRefused(String message) {
        super(message);
    }
}
