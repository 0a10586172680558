package io.kvorum.jraft.wire;

/** A request received no response. */
public final class RequestFailed extends Exception {
    /** Indicates whether the request may have reached the peer. */
    public enum Reach {
        /** It never left this member. */
        NOT_SENT,
        /** The peer may have it, and may have acted on it. */
        MAYBE_SENT,
        /** Like the previous value, but the request timed out. */
        TIMED_OUT
    }

    private final transient Reach reach;

    RequestFailed(Reach reach, String message) {
        super(message, null, false, false);
        this.reach = reach;
    }

    public Reach reach() {
        return reach;
    }
}
