package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.UrlHost;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.supervisor.Route.Access;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/** The supervisor's routes that nodes use to join. Thread-safe. */
final class JoinRoutes {
    private static final String PREFIX = "/v1-k3s/";
    private static final String API_SERVERS = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";
    private static final List<String> ANY_METHOD = List.of();
    /** K3s's limits on concurrent join requests. */
    private static final int READING = 20;

    private static final int WRITING = 10;

    private final SupervisorParts parts;
    private final JoinLimit readers = new JoinLimit(READING);

    JoinRoutes(SupervisorParts parts) {
        this.parts = parts;
    }

    /** The routes with which a client verifies a server. */
    static List<Route> discovery(ServerCertificates certificates) {
        List<String> read = List.of("GET", "HEAD");
        return List.of(
                Route.of("/ping", read, Access.ANYBODY, exchange -> Replies.text(exchange, "pong")),
                Route.of(
                        "/cacerts",
                        read,
                        Access.ANYBODY,
                        exchange -> Replies.text(exchange, certificates.serverCaPem())));
    }

    List<Route> routes() {
        var nodes = new NodeCertificates(
                parts.certificates(), new NodeIdentities(parts), parts.names(), new JoinLimit(WRITING));
        List<String> get = List.of("GET");
        List<String> read = List.of("GET", "HEAD");
        return List.of(
                Route.of(
                        StaticFiles.PREFIX,
                        read,
                        Access.ANYBODY,
                        new StaticFiles(NodeFile.STATIC_FILES
                                .inServer(parts.serverDirectory())
                                .toAbsolutePath())),
                Route.of(PREFIX + "readyz", ANY_METHOD, Access.JOINING, this::ready),
                Route.of(PREFIX + "server-ca.crt", ANY_METHOD, Access.JOINING, this::serverCa),
                Route.of(PREFIX + "client-ca.crt", ANY_METHOD, Access.JOINING, this::clientCa),
                new Route(PREFIX + "config", ANY_METHOD, Access.JOINING, this::config),
                new Route(PREFIX + "apiservers", ANY_METHOD, Access.JOINING, this::apiServers),
                new Route(PREFIX + "serving-kubelet.crt", ANY_METHOD, Access.JOINING, nodes::servingKubelet),
                new Route(PREFIX + "client-kubelet.crt", ANY_METHOD, Access.JOINING, nodes::clientKubelet),
                new Route(ExpiredCertificate.PATH, List.of("POST"), Access.ANYBODY, nodes::expiredClientKubelet),
                new Route(PREFIX + "client-kube-proxy.crt", ANY_METHOD, Access.JOINING, nodes::clientKubeProxy),
                new Route(PREFIX + "client-k3s-controller.crt", ANY_METHOD, Access.JOINING, nodes::clientController),
                new Route(PREFIX + "connect", ANY_METHOD, Access.NODES, this::connect),
                new Route(PREFIX + "server-bootstrap", get, Access.SERVERS, this::bootstrapData));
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
        ServerJson.respond(
                exchange,
                200,
                parts.settings()
                        .document()
                        .put(AgentTokenDigest.MEMBER, parts.tokens().agentMark()));
    }

    private void bootstrapData(SupervisorCaller caller, Exchange exchange) throws IOException {
        JoinerRelease.requireSupported(exchange);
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
                .map(JoinRoutes::withoutPort)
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
        ServerJson.respond(exchange, 200, list);
    }
}
