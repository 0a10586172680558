package io.kvorum.raft;

/** The Raft log is temporarily unavailable. The call changed nothing, unless the message states otherwise. */
public final class LogUnavailable extends RuntimeException {
    public LogUnavailable(String message) {
        super(message);
    }

    public LogUnavailable(String message, Throwable cause) {
        super(message, cause);
    }
}
