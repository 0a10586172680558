package io.kvorum.network.overlay;

/** The kernel rejected a route to another node. */
public final class RoutesRejected extends RuntimeException {
    RoutesRejected(String said) {
        super("the kernel rejected routes to other nodes: %s; check `ip route` and the node addresses".formatted(said));
    }
}
