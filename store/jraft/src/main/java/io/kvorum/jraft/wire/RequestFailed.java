package io.kvorum.jraft.wire;

/** A request received no response. */
public final class RequestFailed extends Exception {
    /** Indicates whether the request may have reached the peer. */
    public enum Reach {
        /** The request was not sent. */
        NOT_SENT,
        /** The peer may have received and processed the request. */
        MAYBE_SENT,
        /** The request timed out; the peer may have received and processed it. */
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
