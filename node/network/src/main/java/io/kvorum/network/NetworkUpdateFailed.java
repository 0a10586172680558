package io.kvorum.network;

import io.kvorum.model.EnvironmentFailed;

/** A failed update of this node's rules, routes or addresses. */
public final class NetworkUpdateFailed extends EnvironmentFailed {
    public NetworkUpdateFailed(String message) {
        super(message);
    }

    public NetworkUpdateFailed(String message, Exception cause) {
        super(message + ": " + cause.getMessage(), cause);
    }
}
