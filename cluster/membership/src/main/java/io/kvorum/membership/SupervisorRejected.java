package io.kvorum.membership;

/** Thrown when a server rejects a request. The message is for users. */
public final class SupervisorRejected extends RuntimeException {
    private final int status;

    public SupervisorRejected(int status, String message) {
        super(message);
        this.status = status;
    }

    public int status() {
        return status;
    }

    /** Returns true if the same request may succeed later. */
    public boolean isPassing() {
        return status >= 500 || status == 429;
    }
}
