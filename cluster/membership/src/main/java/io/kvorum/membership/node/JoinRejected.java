package io.kvorum.membership.node;

/** Thrown when this node cannot join and a retry will not help. The message tells the operator what to do. */
public final class JoinRejected extends RuntimeException {
    JoinRejected(String message) {
        super(message);
    }

    JoinRejected(String message, Throwable cause) {
        super(message, cause);
    }
}
