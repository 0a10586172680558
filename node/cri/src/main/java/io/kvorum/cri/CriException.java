package io.kvorum.cri;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvorum.model.EnvironmentFailed;

/** A call to the container runtime failed; {@link #kind()} classifies the failure. */
public final class CriException extends EnvironmentFailed {
    /** The kinds of failure that callers handle differently. */
    public enum Kind {
        /** The object does not exist. */
        NOT_FOUND,
        /** The name is already in use. */
        ALREADY_EXISTS,
        /** The call timed out. */
        TIMEOUT,
        /** The runtime is not listening, or exited during the call. */
        UNAVAILABLE,
        /** The runtime rejected the call or failed; the message includes its error. */
        FAILED
    }

    private final String call;
    private final Kind kind;
    private final String reason;

    CriException(String call, StatusRuntimeException failure) {
        this(call, kindOf(failure.getStatus().getCode()), wordsOf(failure), failure);
    }

    private CriException(String call, Kind kind, String reason, Throwable cause) {
        super("container runtime: " + call + ": " + reason, cause);
        this.call = call;
        this.kind = kind;
        this.reason = reason;
    }

    public String call() {
        return call;
    }

    public Kind kind() {
        return kind;
    }

    /** The runtime's error message, without our prefix. */
    public String reason() {
        return reason;
    }

    private static String wordsOf(StatusRuntimeException failure) {
        String description = failure.getStatus().getDescription();
        return description == null ? failure.getStatus().getCode().name() : description;
    }

    private static Kind kindOf(Status.Code code) {
        return switch (code) {
            case NOT_FOUND -> Kind.NOT_FOUND;
            case ALREADY_EXISTS -> Kind.ALREADY_EXISTS;
            case DEADLINE_EXCEEDED -> Kind.TIMEOUT;
            case UNAVAILABLE -> Kind.UNAVAILABLE;
            case OK,
                    CANCELLED,
                    UNKNOWN,
                    INVALID_ARGUMENT,
                    PERMISSION_DENIED,
                    RESOURCE_EXHAUSTED,
                    FAILED_PRECONDITION,
                    ABORTED,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    INTERNAL,
                    DATA_LOSS,
                    UNAUTHENTICATED -> Kind.FAILED;
        };
    }
}
