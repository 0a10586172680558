package io.kvorum.jraft.storage;

/** The Raft log cannot be opened or started. The message gives the cause and the remedy. */
public final class LogUnusable extends RuntimeException {
    public LogUnusable(String message, Throwable cause) {
        super(message, cause);
    }

    public LogUnusable(String message) {
        super(message);
    }
}
