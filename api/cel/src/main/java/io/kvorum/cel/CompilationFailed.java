package io.kvorum.cel;

/** Thrown when an expression does not compile or has the wrong type. The message shows the position. */
public final class CompilationFailed extends Exception {
    private static final long serialVersionUID = 1;

    CompilationFailed(String message) {
        super(message);
    }
}
