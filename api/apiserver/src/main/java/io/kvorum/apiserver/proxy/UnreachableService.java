package io.kvorum.apiserver.proxy;

import java.io.IOException;

/** Thrown when no pod of a Service responds. */
public final class UnreachableService extends IOException {
    private final String reason;

    UnreachableService(String reason) {
        super(reason);
        this.reason = reason;
    }

    /** Returns the reason to report to the client. */
    public String reason() {
        return reason;
    }
}
