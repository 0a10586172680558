package io.kvorum.kubelet.probe;

/** The result of a probe or hook. The message says what failed, or warns about a success. */
public record CheckOutcome(Result result, String message) {
    static final CheckOutcome HEALTHY = new CheckOutcome(Result.SUCCESS, "");

    /** {@code UNKNOWN} means that the check could not be run; it counts as neither success nor failure. */
    public enum Result {
        SUCCESS,
        FAILURE,
        UNKNOWN
    }

    static CheckOutcome warning(String message) {
        return new CheckOutcome(Result.SUCCESS, message);
    }

    static CheckOutcome unhealthy(String message) {
        return new CheckOutcome(Result.FAILURE, message);
    }

    static CheckOutcome unknown(String message) {
        return new CheckOutcome(Result.UNKNOWN, message);
    }

    public boolean healthy() {
        return result == Result.SUCCESS;
    }
}
