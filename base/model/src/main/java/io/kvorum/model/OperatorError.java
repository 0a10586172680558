package io.kvorum.model;

/** A failure that the operator can fix. The message is one line. */
public final class OperatorError extends RuntimeException {
    public OperatorError(String message) {
        super(message);
    }

    public OperatorError(String message, Throwable cause) {
        super(message, cause);
    }
}
