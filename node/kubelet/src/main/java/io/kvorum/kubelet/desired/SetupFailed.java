package io.kvorum.kubelet.desired;

import io.kvorum.model.EnvironmentFailed;

/** A container or volume cannot be set up yet, and the kubelet will retry. kubectl shows {@code reason}. */
public final class SetupFailed extends EnvironmentFailed {
    private final String reason;

    public SetupFailed(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    public String message() {
        return String.valueOf(getMessage());
    }
}
