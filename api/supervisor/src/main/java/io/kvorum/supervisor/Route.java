package io.kvorum.supervisor;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.supervisor.SupervisorCaller.Role;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * One route of the supervisor.
 *
 * @param methods the accepted HTTP methods; empty for all
 */
public record Route(String path, List<String> methods, Access access, Handler handler) {
    /** The credentials that a route requires. */
    public enum Access {
        /** No credentials. */
        ANYBODY(EnumSet.noneOf(Role.class), ""),
        /** Joining or joined nodes. */
        JOINING(EnumSet.complementOf(EnumSet.of(Role.ANONYMOUS)), ""),
        NODES(EnumSet.of(Role.NODE), "requires a node's client certificate"),
        /** Only servers may get the CA keys, and the token that decrypts them. */
        SERVERS(EnumSet.of(Role.SERVER), "is only for servers; join with the server token, not the agent token"),
        /** Excludes the server token, which agents often have. */
        ADMINISTRATORS(EnumSet.of(Role.ADMINISTRATOR), "requires an administrator's client certificate"),
        /** The operations of server commands, such as snapshots. */
        SERVERS_AND_ADMINISTRATORS(EnumSet.of(Role.SERVER, Role.ADMINISTRATOR), SERVERS.rejection);

        private final Set<Role> roles;
        private final String rejection;

        Access(Set<Role> roles, String rejection) {
            this.roles = roles;
            this.rejection = rejection;
        }

        void require(SupervisorCaller caller, String path) {
            if (!roles.contains(caller.role())) {
                throw new RequestRejected(403, "forbidden: %s %s".formatted(path, rejection));
            }
        }
    }

    /** Handles an authorized request. */
    public interface Handler {
        void handle(SupervisorCaller caller, Exchange exchange) throws IOException;
    }

    public Route {
        methods = List.copyOf(methods);
    }

    /** A route whose handler does not need the caller's identity. */
    public static Route of(String path, List<String> methods, Access access, Endpoint endpoint) {
        return new Route(path, methods, access, (_, exchange) -> endpoint.handle(exchange));
    }

    /** A route for a feature that this cluster lacks. The message says what to do instead. */
    public static Route refusing(String path, Access access, String message) {
        return new Route(path, List.of(), access, (_, _) -> {
            throw new RequestRejected(409, message);
        });
    }

    /**
     * A route for a feature that is not available yet. Callers are told to retry.
     *
     * @param prepare starts enabling the feature and returns its status; idempotent and non-blocking
     */
    public static Route postponing(String path, Access access, Supplier<String> prepare) {
        return new Route(path, List.of(), access, (_, _) -> {
            throw new RequestRejected(503, prepare.get());
        });
    }

    void requireMethod(Exchange exchange) {
        if (!methods.isEmpty() && !methods.contains(exchange.method())) {
            throw new RequestRejected(
                    405, "%s accepts %s, not %s".formatted(path, String.join(" or ", methods), exchange.method()));
        }
    }
}
