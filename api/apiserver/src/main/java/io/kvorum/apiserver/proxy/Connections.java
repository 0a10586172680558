package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.IpNetwork;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Proxies logs, exec, attach and port-forward to kubelets, and proxy requests to nodes, pods and services. Thread-safe. */
public final class Connections {
    private static final List<String> LOG_PARAMETERS =
            List.of("sinceSeconds", "sinceTime", "tailLines", "limitBytes", "stream");

    /** As in {@code api/v1/nodes/NAME/proxy}. */
    private static final int CLUSTER_PROXY_SEGMENTS = 5;

    private static final int NAMESPACED_PROXY_SEGMENTS = CLUSTER_PROXY_SEGMENTS + 2;
    /** Matches a plain or an encoded slash. Routing works on the decoded path, where an encoded slash separates segments too. */
    private static final Pattern SEPARATOR = Pattern.compile("/|%2[fF]");

    private final boolean allowsLoopbackPods;
    private final KubeletAddress kubelets;
    private final ServiceBackends services;
    private final ClusterObjects objects;
    private final Relay relay;

    /** @param kubeletTls verifies kubelets with {@link KubeletCertificate} and presents the client certificate; called for each connection */
    public Connections(
            ClusterObjects objects,
            ServiceBackends services,
            Supplier<SSLContext> kubeletTls,
            BiPredicate<String, X509Certificate> isRevokedKubelet,
            KubeletTunnels tunnels,
            boolean allowsLoopbackPods) {
        this.allowsLoopbackPods = allowsLoopbackPods;
        this.objects = objects;
        this.kubelets = new KubeletAddress(objects, tunnels);
        this.services = services;
        this.relay = new Relay(kubeletTls, isRevokedKubelet);
    }

    /** Handles a log, exec, attach or port-forward request for a pod. */
    public void connect(Authorized request, Exchange exchange, ObjectNode pod) throws IOException {
        String node = pod.path("spec").path("nodeName").asString("");
        String subresource = request.request().subresource();
        if (subresource.equals("log")) {
            String container = ContainerChoice.of(pod, parameter(exchange, "container"));
            if (node.isEmpty()) {
                exchange.respond(204).close();
            } else {
                relay.log(exchange, kubelets.at(node, logPath(exchange, pod, container)));
            }
            return;
        }
        if (node.isEmpty()) {
            throw ApiException.badRequest("pod %s does not have a host assigned".formatted(Fields.name(pod)));
        }
        List<String> offered = WebSocket.isAskedFor(exchange.requestHeaders())
                ? WebSocket.offered(exchange.requestHeaders())
                : List.of();
        switch (subresource) {
            case "exec", "attach" -> {
                if (Stream.of("stdin", "stdout", "stderr").noneMatch(exchange.query()::flag)) {
                    throw ApiException.badRequest("you must specify at least 1 of stdin, stdout, stderr");
                }
                Backend kubelet = kubelets.at(node, sessionPath(subresource, exchange, pod));
                if (offered.contains(WebSocketTranslator.PROTOCOL)) {
                    relay.session(exchange, kubelet);
                } else {
                    relay.upgrade(exchange, kubelet);
                }
            }
            case "portforward" -> {
                String ports = ports(exchange);
                if (ports.isEmpty()
                        && WebSocket.isAskedFor(exchange.requestHeaders())
                        && !offered.contains(WebSocketTunnel.PROTOCOL)) {
                    throw ApiException.badRequest("query parameter \"port\" is required");
                }
                Backend kubelet = kubelets.at(node, podPath("portForward", pod) + ports);
                if (offered.contains(WebSocketTunnel.PROTOCOL)) {
                    relay.tunnel(exchange, kubelet);
                } else {
                    relay.upgrade(exchange, kubelet);
                }
            }
            default -> throw ApiException.badRequest("pods have no subresource " + subresource);
        }
    }

    /** Returns the requested ports for the kubelet, which names the parameter {@code port}. */
    private static String ports(Exchange exchange) {
        StringBuilder query = new StringBuilder();
        Stream.of("ports", "port")
                .flatMap(name -> exchange.query().all(name).stream())
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .forEach(port -> append(query, "port", Integer.toString(port(port))));
        return query.toString();
    }

    /** Proxies a request to a node, pod or service. */
    public void proxy(Authorized request, Exchange exchange) throws IOException {
        RequestInfo info = request.request();
        GroupVersionResource resource = Objects.requireNonNull(info.resource(), "a proxy request must name a resource");
        String rest = rawRest(exchange.rawPath(), info.hasNamespacePrefix());
        String path = "/" + rest + query(exchange.rawQuery());
        ProxyName name = ProxyName.parse(info.name());
        Backend backend = switch (resource.resource()) {
            case "nodes" -> kubelets.at(name.name(), path);
            case "pods" -> pod(info.namespace(), name, path);
            case "services" -> services.choose(info.namespace(), name, path);
            default -> throw ApiException.methodNotAllowed("proxy", resource);
        };
        if (exchange.requestHeaders().first("Upgrade").isPresent()) {
            relay.upgrade(exchange, backend);
        } else if (rest.isEmpty()
                && !exchange.rawPath().endsWith("/")
                && List.of("GET", "HEAD").contains(exchange.method())) {
            // Browsers resolve relative links against the last slash.
            exchange.responseHeaders().set("Location", exchange.rawPath() + "/" + query(exchange.rawQuery()));
            exchange.respond(301).close();
        } else {
            String prefix = exchange.rawPath().substring(0, exchange.rawPath().length() - rest.length());
            relay.plain(
                    exchange,
                    backend,
                    new ProxyUrls(
                            prefix.replaceFirst("/$", ""),
                            backend.authority(),
                            exchange.requestHeaders().first("Host").orElse("")));
        }
    }

    private Backend pod(String namespace, ProxyName name, String path) {
        JsonNode pod = objects.find(KnownResources.PODS, namespace, name.name())
                .orElseThrow(() -> ApiException.notFound(KnownResources.PODS, name.name()));
        String address = pod.path("status").path("podIP").asString("");
        if (address.isEmpty()) {
            throw ApiException.badRequest("pod %s has no address yet".formatted(name.name()));
        }
        boolean isAllowed = IpNetwork.address(address)
                .filter(parsed -> parsed.isUnicastBeyondHost() || (allowsLoopbackPods && parsed.isLoopback()))
                .isPresent();
        if (!isAllowed) {
            throw ApiException.badRequest("address not allowed");
        }
        return new Backend(name.kind(), address, podPort(pod, name), path);
    }

    private static int podPort(JsonNode pod, ProxyName name) {
        if (name.port().isEmpty()) {
            for (JsonNode container : pod.path("spec").path("containers")) {
                if (!container.path("ports").isEmpty()) {
                    return container.path("ports").path(0).path("containerPort").asInt(80);
                }
            }
            return name.isHttps() ? 443 : 80;
        }
        return port(name.port());
    }

    private static int port(String text) {
        if (!text.matches("[1-9]\\d{0,4}") || !Backend.isPort(Integer.parseInt(text))) {
            throw ApiException.badRequest(
                    "port \"%s\" must be a number from 1 to %d".formatted(text, Backend.MAX_PORT));
        }
        return Integer.parseInt(text);
    }

    private static String logPath(Exchange exchange, JsonNode pod, String container) {
        StringBuilder query = new StringBuilder();
        for (String name : List.of("follow", "previous", "timestamps")) {
            if (exchange.query().flag(name)) {
                append(query, name, "true");
            }
        }
        for (String name : LOG_PARAMETERS) {
            exchange.query().first(name).ifPresent(value -> append(query, name, value));
        }
        return podPath("containerLogs", pod) + "/" + container + query;
    }

    private static String sessionPath(String subresource, Exchange exchange, JsonNode pod) {
        String container = ContainerChoice.of(pod, parameter(exchange, "container"));
        StringBuilder query = new StringBuilder();
        exchange.query().all("command").forEach(word -> append(query, "command", word));
        appendFlag(query, exchange, "stdin", "input");
        appendFlag(query, exchange, "stdout", "output");
        appendFlag(query, exchange, "stderr", "error");
        appendFlag(query, exchange, "tty", "tty");
        return podPath(subresource, pod) + "/" + container + query;
    }

    private static String podPath(String first, JsonNode pod) {
        return "/" + first + "/" + Fields.namespace(pod) + "/" + Fields.name(pod);
    }

    private static void appendFlag(StringBuilder query, Exchange exchange, String theirs, String kubelets) {
        if (exchange.query().flag(theirs)) {
            append(query, kubelets, "1");
        }
    }

    private static void append(StringBuilder query, String name, String value) {
        query.append(query.isEmpty() ? '?' : '&')
                .append(name)
                .append('=')
                .append(URLEncoder.encode(value, StandardCharsets.UTF_8));
    }

    private static String parameter(Exchange exchange, String name) {
        return exchange.query().first(name).orElse("");
    }

    private static String query(String rawQuery) {
        return rawQuery.isEmpty() ? "" : "?" + rawQuery;
    }

    /** The encoded path after {@code /proxy/}, which must reach the backend unchanged. Names may also start with "proxy". */
    private static String rawRest(String rawPath, boolean isNamespaced) {
        int segments = isNamespaced ? NAMESPACED_PROXY_SEGMENTS : CLUSTER_PROXY_SEGMENTS;
        String[] parts = SEPARATOR.split(rawPath.replaceFirst("^/+", ""), segments + 1);
        return parts.length > segments ? parts[segments] : "";
    }
}
