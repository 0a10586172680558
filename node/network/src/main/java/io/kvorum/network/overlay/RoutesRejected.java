package io.kvorum.network.overlay;

import io.kvorum.model.EnvironmentFailed;

/** The kernel rejected a route to another node. */
public final class RoutesRejected extends EnvironmentFailed {
    RoutesRejected(String message) {
        super("the kernel rejected routes to other nodes: %s; check `ip route` and the node addresses"
                .formatted(message));
    }
}
