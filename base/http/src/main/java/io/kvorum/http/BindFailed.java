package io.kvorum.http;

import io.kvorum.model.linux.Errno;
import java.net.InetSocketAddress;

/** A listener cannot bind to its configured address. */
public final class BindFailed extends RuntimeException {
    BindFailed(InetSocketAddress address, Throwable cause) {
        super(text(address, cause), cause);
    }

    private static String text(InetSocketAddress address, Throwable cause) {
        String host = address.getHostString();
        String found = String.valueOf(cause.getMessage());
        if (Errno.EADDRINUSE.matches(cause)) {
            return "port %d is in use by another process (address %s); stop that process or choose another port"
                    .formatted(address.getPort(), host);
        }
        if (Errno.EADDRNOTAVAIL.matches(cause)) {
            return "cannot listen on %s port %d: no interface of this host has that address"
                    .formatted(host, address.getPort());
        }
        if (Errno.EACCES.matches(cause)) {
            return "not permitted to listen on port %d (address %s): ports below 1024 require root or CAP_NET_BIND_SERVICE"
                    .formatted(address.getPort(), host);
        }
        return "cannot listen on %s port %d: %s".formatted(host, address.getPort(), found);
    }
}
