package io.kvorum.supervisor;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.supervisor.Route.Access;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves K3s's endpoints for joining and for requests between servers: {@code /ping}, {@code /cacerts}, {@code /static/}, {@code
 * /v1-k3s/} and {@code /db/}. Shares the port with the Kubernetes API, to which it passes all other requests. Thread-safe.
 */
public final class Supervisor implements Endpoint {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final String PREFIX = "/v1-k3s/";
    private static final String DATABASE = "/db/";

    private final Endpoint api;
    private final Authentication authentication;
    private final Map<String, Route> routes;
    /** The routes whose failure was logged, until they succeed. Nodes retry throughout an outage. */
    private final Set<String> failingRoutes = ConcurrentHashMap.newKeySet();

    /** @param further routes that other modules add */
    public Supervisor(SupervisorParts parts, List<Route> further, Endpoint api, InstantSource clock) {
        this(
                new Authentication(parts.tokens(), new BootstrapTokens(parts.cluster(), clock)),
                Stream.of(JoinRoutes.discovery(parts.certificates()), new JoinRoutes(parts).routes(), further),
                api);
    }

    private Supervisor(Authentication authentication, Stream<List<Route>> routes, Endpoint api) {
        this.api = api;
        this.authentication = authentication;
        this.routes =
                routes.flatMap(List::stream).collect(Collectors.toUnmodifiableMap(Route::path, Function.identity()));
    }

    /** Returns the supervisor of a witness, through which no node can join. */
    public static Supervisor ofWitness(
            ServerCertificates certificates, Supplier<String> password, List<Route> routes, InstantSource clock) {
        String message = "this server is a witness and has no API server; use another server";
        Endpoint api = exchange -> reject(exchange, new RequestRejected(503, message));
        var tokens = new BootstrapTokens(new ClusterApi(api, certificates.supervisor()), clock);
        List<Route> refusals = Stream.of("config", "client-ca.crt")
                .map(path -> Route.refusing(PREFIX + path, Access.ANYBODY, message))
                .toList();
        return new Supervisor(
                new Authentication(new JoinTokens(password, password), tokens),
                Stream.of(JoinRoutes.discovery(certificates), refusals, routes),
                api);
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        dispatch(exchange, this::serve);
    }

    /** Returns this supervisor with the audit around its own routes. The API server audits the other requests. */
    public Endpoint auditedBy(UnaryOperator<Endpoint> audit) {
        Endpoint audited = audit.apply(this::serve);
        return exchange -> dispatch(exchange, audited);
    }

    private void dispatch(Exchange exchange, Endpoint own) throws IOException {
        String path = routePath(exchange);
        if (routes.containsKey(path) || path.startsWith(PREFIX) || path.startsWith(DATABASE)) {
            own.handle(exchange);
        } else {
            api.handle(exchange);
        }
    }

    private static String routePath(Exchange exchange) {
        return exchange.path().startsWith(StaticFiles.PREFIX) ? StaticFiles.PREFIX : exchange.path();
    }

    private void serve(Exchange exchange) throws IOException {
        String path = routePath(exchange);
        try {
            answer(path, exchange);
            if (failingRoutes.remove(path)) {
                LOG.atInfo().addKeyValue("path", path).log("serving joining nodes again");
            }
        } catch (RequestRejected rejection) {
            reject(exchange, rejection);
        } catch (IOException | RuntimeException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            boolean isFirst = !routes.containsKey(path) || failingRoutes.add(path);
            (isFirst ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("path", path)
                    .setCause(e)
                    .log("failed to serve a joining node");
            reject(exchange, new RequestRejected(503, "this server is unavailable: " + e.getMessage()));
        }
    }

    private static void reject(Exchange exchange, RequestRejected rejection) throws IOException {
        LOG.atDebug()
                .addKeyValue("path", exchange.path())
                .addKeyValue("from", exchange.remoteAddress())
                .addKeyValue("status", rejection.status())
                .log("refused");
        Replies.rejection(exchange, rejection);
    }

    private void answer(String path, Exchange exchange) throws IOException {
        Route route = routes.get(path);
        if (route != null && route.access() == Access.ANYBODY) {
            route.requireMethod(exchange);
            route.handler().handle(SupervisorCaller.ANONYMOUS, exchange);
            return;
        }
        SupervisorAudit.reportCertificate(exchange);
        SupervisorCaller caller = authentication
                .caller(exchange)
                .orElseThrow(
                        () -> new RequestRejected(
                                401,
                                exchange.requestHeaders().first("Authorization").isEmpty()
                                                && !exchange.peerCertificates().isEmpty()
                                        ? "not authorized: the client certificate is revoked, expired or from another cluster"
                                        : "not authorized: the token is invalid or has expired; see server/token in the data directory of a running server"));
        SupervisorAudit.reportToken(caller, exchange);
        if (route == null) {
            throw new RequestRejected(404, "%s is not supported in this version".formatted(path));
        }
        route.access().require(caller, path);
        route.requireMethod(exchange);
        route.handler().handle(caller, exchange);
    }
}
