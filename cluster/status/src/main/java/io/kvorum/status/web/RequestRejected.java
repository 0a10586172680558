package io.kvorum.status.web;

/** Thrown to reject a request with an HTTP status. The page shows the message. */
final class RequestRejected extends RuntimeException {
    private final int status;

    RequestRejected(int status, String message) {
        super(message);
        this.status = status;
    }

    int status() {
        return status;
    }
}
