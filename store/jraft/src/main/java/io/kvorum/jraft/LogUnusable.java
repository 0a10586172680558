package io.kvorum.jraft;

/** The Raft log cannot be opened or started. The message gives the cause and the remedy. */
public final class LogUnusable extends RuntimeException {
    LogUnusable(String message, Throwable cause) {
        super(message, cause);
    }

    LogUnusable(String message) {
        super(message);
    }
}
