package io.kvorum.model;

import java.util.Optional;

/** The cause of an {@link OperatorError} with which a node leaves its cluster. Unlike after any other stop, its pods must not keep running. */
public final class FinalStop extends RuntimeException {
    /** The reason for which the node leaves. */
    public enum Reason {
        REMOVED,
        /** The site has all of its servers. */
        NOT_NEEDED,
        REVOKED,
        COPY
    }

    private final Reason reason;

    private FinalStop(Reason reason) {
        super(reason.name());
        this.reason = reason;
    }

    public static OperatorError because(Reason reason, String message) {
        return new OperatorError(message, new FinalStop(reason));
    }

    public static Optional<Reason> reasonOf(RuntimeException failure) {
        return failure.getCause() instanceof FinalStop stop ? Optional.of(stop.reason) : Optional.empty();
    }
}
