package io.kvorum.datastore;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;

/** Checks that this server can listen on an address, before it takes a step that cannot be undone. Stateless. */
public final class PortProbe {
    private PortProbe() {}

    /** @throws OperatorError if this server cannot listen on the address */
    public static void requireFree(InetSocketAddress address) {
        obstacle(address).ifPresent(reason -> {
            throw new OperatorError(reason);
        });
    }

    /** Returns the reason why this server cannot listen on the address, or empty if it can. */
    public static Optional<String> obstacle(InetSocketAddress address) {
        try {
            bind(address);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    "port %d on %s is in use by another process, or the address is not assigned to this host (%s)"
                            .formatted(address.getPort(), address.getHostString(), e.getMessage()));
        }
    }

    /** Binds the address and releases it again. */
    public static void bind(InetSocketAddress address) throws IOException {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        }
    }
}
