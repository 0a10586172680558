package io.kvorum.supervisor;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.Pem;
import io.kvorum.supervisor.Route.Access;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Serves K3s's endpoints for joining and for requests between servers: {@code /ping}, {@code /cacerts}, {@code /static/}, {@code
 * /v1-k3s/} and {@code /db/}. Shares the port with the Kubernetes API, to which it passes all other requests. Thread-safe.
 */
public final class Supervisor implements Endpoint {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final String PREFIX = "/v1-k3s/";
    private static final String DATABASE = "/db/";
    private static final String API_SERVERS = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";
    private static final List<String> ANY_METHOD = List.of();
    /** K3s's limits on concurrent join requests. */
    private static final int READING = 20;

    private static final int WRITING = 10;

    private final SupervisorParts parts;
    private final Endpoint api;
    private final Authentication authentication;
    private final Map<String, Route> routes;
    /** The routes whose failure was logged, until they succeed. Nodes retry throughout an outage. */
    private final Set<String> failingRoutes = ConcurrentHashMap.newKeySet();

    private final JoinLimit readers = new JoinLimit(READING);

    /** @param further routes that other modules add */
    public Supervisor(SupervisorParts parts, List<Route> further, Endpoint api, InstantSource clock) {
        this.parts = parts;
        this.api = api;
        this.authentication = new Authentication(parts.tokens(), new BootstrapTokens(parts.cluster(), clock));
        List<Route> all = new ArrayList<>(routes());
        all.addAll(further);
        this.routes = all.stream().collect(Collectors.toUnmodifiableMap(Route::path, Function.identity()));
    }

    private List<Route> routes() {
        var nodes = new NodeCertificates(
                parts.certificates(), new NodeIdentities(parts), parts.names(), new JoinLimit(WRITING));
        List<String> get = List.of("GET");
        List<String> read = List.of("GET", "HEAD");
        return List.of(
                Route.of("/ping", read, Access.ANYBODY, exchange -> Replies.text(exchange, "pong")),
                Route.of("/cacerts", read, Access.ANYBODY, this::serverCa),
                Route.of(
                        StaticFiles.PREFIX,
                        read,
                        Access.ANYBODY,
                        new StaticFiles(
                                parts.serverDirectory().resolve("static").toAbsolutePath())),
                Route.of(PREFIX + "readyz", ANY_METHOD, Access.JOINING, this::ready),
                Route.of(PREFIX + "server-ca.crt", ANY_METHOD, Access.JOINING, this::serverCa),
                Route.of(PREFIX + "client-ca.crt", ANY_METHOD, Access.JOINING, this::clientCa),
                new Route(PREFIX + "config", ANY_METHOD, Access.JOINING, this::config),
                new Route(PREFIX + "apiservers", ANY_METHOD, Access.JOINING, this::apiServers),
                new Route(PREFIX + "serving-kubelet.crt", ANY_METHOD, Access.JOINING, nodes::servingKubelet),
                new Route(PREFIX + "client-kubelet.crt", ANY_METHOD, Access.JOINING, nodes::clientKubelet),
                new Route(PREFIX + "client-kube-proxy.crt", ANY_METHOD, Access.JOINING, nodes::clientKubeProxy),
                new Route(PREFIX + "client-k3s-controller.crt", ANY_METHOD, Access.JOINING, nodes::clientController),
                new Route(PREFIX + "connect", ANY_METHOD, Access.NODES, this::connect),
                new Route(PREFIX + "server-bootstrap", get, Access.SERVERS, this::bootstrapData));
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
                .orElseThrow(() -> new RequestRejected(
                        401,
                        "not authorized: the token is invalid or has expired; see server/token in the data directory of "
                                + "a running server"));
        SupervisorAudit.reportToken(caller, exchange);
        if (route == null) {
            throw new RequestRejected(404, "%s is not supported in this version".formatted(path));
        }
        route.access().require(caller, path);
        route.requireMethod(exchange);
        route.handler().handle(caller, exchange);
    }

    private void serverCa(Exchange exchange) throws IOException {
        Replies.text(exchange, parts.certificates().serverCaPem());
    }

    private void clientCa(Exchange exchange) throws IOException {
        Replies.text(exchange, Pem.encode(parts.certificates().clientAuthorities()));
    }

    private void ready(Exchange exchange) throws IOException {
        if (!parts.isReady().getAsBoolean()) {
            throw new RequestRejected(503, "the API of this server is not ready yet");
        }
        Replies.text(exchange, "ok");
    }

    private void config(SupervisorCaller caller, Exchange exchange) throws IOException {
        noteAddress(caller, exchange);
        Replies.json(
                exchange,
                parts.settings()
                        .document()
                        .put(AgentTokenDigest.MEMBER, parts.tokens().agentMark()));
    }

    private void bootstrapData(SupervisorCaller caller, Exchange exchange) throws IOException {
        noteAddress(caller, exchange);
        exchange.respond(200, "application/json", new BootstrapFiles(parts.serverDirectory()).read());
    }

    /** Serves a node's tunnel. The request lasts as long as the node runs. */
    private void connect(SupervisorCaller caller, Exchange exchange) throws IOException {
        NodeTunnels tunnels = parts.tunnels();
        if (tunnels == null) {
            throw new RequestRejected(
                    404, "tunnels are disabled: the servers connect to nodes directly (--egress-selector-mode)");
        }
        if (caller.nodeName() == null) {
            throw new RequestRejected(403, "forbidden: the certificate does not belong to a node");
        }
        tunnels.serve(caller.nodeName(), exchange);
    }

    /** Records the address that the caller used, which is the only way to learn a load balancer's address. */
    private void noteAddress(SupervisorCaller caller, Exchange exchange) {
        exchange.requestHeaders()
                .first("Host")
                .map(Supervisor::withoutPort)
                .ifPresent(host -> parts.names().learn(host, JoinClient.of(caller, exchange)));
    }

    private static String withoutPort(String host) {
        if (host.startsWith("[")) {
            int end = host.indexOf(']');
            return end < 0 ? host : host.substring(1, end);
        }
        int colon = host.lastIndexOf(':');
        return colon < 0 ? host : host.substring(0, colon);
    }

    /** Responds with the addresses of the running API servers, as {@code ["10.0.0.1:6443", ...]}. */
    private void apiServers(SupervisorCaller caller, Exchange exchange) throws IOException {
        ArrayNode list = JsonMapper.shared().createArrayNode();
        JsonNode slice = readers.run(
                        JoinClient.of(caller, exchange), () -> parts.cluster().find(API_SERVERS))
                .orElseThrow(() -> new RequestRejected(503, "the API servers are not known yet"));
        int port = slice.path("ports").path(0).path("port").asInt(6443);
        for (JsonNode endpoint : slice.path("endpoints")) {
            for (JsonNode address : endpoint.path("addresses")) {
                String host = address.asString();
                list.add(UrlHost.of(host) + ":" + port);
            }
        }
        Replies.json(exchange, list);
    }
}
