package io.kvorum.membership.node;

/** Thrown when this node cannot join and a retry will not help. The message tells the operator what to do. */
public final class JoinRefused extends RuntimeException {
    JoinRefused(String message) {
        super(message);
    }

    JoinRefused(String message, Throwable cause) {
        super(message, cause);
    }
}
