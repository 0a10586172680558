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
        /** Without showing anything. */
        ANYBODY(EnumSet.noneOf(Role.class), ""),
        /** Whoever may join, or has joined. So many at a time are served that a whole site may start at once. */
        JOINING(EnumSet.complementOf(EnumSet.of(Role.ANONYMOUS)), ""),
        NODES(EnumSet.of(Role.NODE), "requires a node's client certificate"),
        /** The authorities' keys are for servers alone, and so is the token that opens them. */
        SERVERS(EnumSet.of(Role.SERVER), "is only for servers; join with the server token, not the agent token"),
        /** What the commands of a server do, such as snapshots. */
        SERVERS_AND_ADMINISTRATORS(EnumSet.of(Role.SERVER, Role.ADMINISTRATOR), SERVERS.refusal);

        private final Set<Role> roles;
        private final String refusal;

        Access(Set<Role> roles, String refusal) {
            this.roles = roles;
            this.refusal = refusal;
        }

        void require(SupervisorCaller caller, String path) {
            if (!roles.contains(caller.role())) {
                throw new Refusal(403, "forbidden: %s %s".formatted(path, refusal));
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

    /** A row of which it does not matter who of those that may is asking. */
    public static Route of(String path, List<String> methods, Access access, Endpoint endpoint) {
        return new Route(path, methods, access, (_, exchange) -> endpoint.handle(exchange));
    }

    /** A row for what this cluster has not got; the text says what to do instead. */
    public static Route refusing(String path, Access access, String message) {
        return new Route(path, List.of(), access, (_, _) -> {
            throw new Refusal(409, message);
        });
    }

    /**
     * A row for what this cluster has not got yet; whoever asks is told to ask again.
     *
     * @param prepare sees to it that it gets that, and says how that stands; returns at once, however often it is called
     */
    public static Route postponing(String path, Access access, Supplier<String> prepare) {
        return new Route(path, List.of(), access, (_, _) -> {
            throw new Refusal(503, prepare.get());
        });
    }

    void requireMethod(Exchange exchange) {
        if (!methods.isEmpty() && !methods.contains(exchange.method())) {
            throw new Refusal(
                    405, "%s accepts %s, not %s".formatted(path, String.join(" or ", methods), exchange.method()));
        }
    }
}
