package io.kvorum.ingress;

import io.kvorum.client.Json;
import io.kvorum.model.UrlHost;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One entry of {@code ports}: a listener of Traefik, a port of its container, and possibly a port of its Service. Not thread-safe.
 */
final class EntryPoint {
    /** The name of the entry point that serves {@code /ping} and the dashboard. */
    static final String INTERNAL = "traefik";

    private static final ObjectNode DEFAULTS = JsonTrees.ofYaml("""
            traefik: {port: 8080, exposedPort: 8080}
            metrics: {port: 9100, exposedPort: 9100}
            web: {port: 8000, exposedPort: 80, expose: {default: true}}
            websecure: {port: 8443, exposedPort: 443, expose: {default: true}}
            """);
    /** The keys of an entry point's values that have the same names as Traefik's options. */
    private static final List<String> OPTIONS = List.of(
            "asDefault",
            "allowACMEByPass",
            "reusePort",
            "forwardedHeaders",
            "proxyProtocol",
            "transport",
            "observability",
            "http2",
            "http3",
            "udp");

    private final String name;
    private final Values values;
    private final JsonNode defaults;
    private final int port;
    private final String protocol;

    private EntryPoint(String name, Values values, int defaultPort) {
        this.name = name;
        this.values = values;
        this.defaults = DEFAULTS.path(name);
        this.port = values.at("port").number(defaultPort);
        this.protocol = values.at("protocol").text("TCP").toUpperCase(Locale.ROOT);
        if (port < 1 || port > 65_535) {
            throw values.at("port").invalid("a port from 1 to 65535");
        }
        if (!name.matches("[A-Za-z0-9-]+")) {
            throw values.invalid("named with letters, digits and dashes");
        }
    }

    /** Returns the default and the configured entry points. As in Helm, a null value removes a default entry point. */
    static List<EntryPoint> all(Values ports) {
        Set<String> names = new LinkedHashSet<>(DEFAULTS.propertyNames());
        names.addAll(ports.peek().propertyNames());
        return names.stream()
                .filter(name -> name.equals(INTERNAL) || !ports.at(name).peek().isNull())
                .map(name -> new EntryPoint(name, ports.at(name), defaultPort(name, ports)))
                .toList();
    }

    /** Values for older charts may give 8080 to another entry point, because the internal one was on 9000. */
    private static int defaultPort(String name, Values ports) {
        int usual = DEFAULTS.path(name).path("port").asInt(0);
        boolean isTaken = ports.children().stream()
                .anyMatch(other -> other.at("port").number(0) == usual
                        && other.at("protocol").text("TCP").equalsIgnoreCase("TCP"));
        return name.equals(INTERNAL) && isTaken ? 9000 : usual;
    }

    String name() {
        return name;
    }

    int port() {
        return port;
    }

    String option(String suffix) {
        return "entryPoints." + name + "." + suffix;
    }

    /** Returns true if the routes of applications are usually attached to this entry point. */
    boolean servesHttp() {
        return protocol.equals("TCP") && !name.equals(INTERNAL) && !name.equals("metrics");
    }

    /**
     * Returns the address that Traefik listens on; empty for all addresses. Outside the host network, {@code hostIP} restricts the
     * hostPort instead.
     */
    String listenAddress(boolean isOnHostNetwork) {
        return isOnHostNetwork ? values.at("hostIP").text("") : "";
    }

    void addArguments(Arguments arguments, List<EntryPoint> all, boolean isOnHostNetwork) {
        arguments.add(
                option("address"),
                "%s:%d/%s"
                        .formatted(
                                UrlHost.of(listenAddress(isOnHostNetwork)), port, protocol.toLowerCase(Locale.ROOT)));
        OPTIONS.forEach(key -> arguments.addTree(option(key), values.at(key)));
        // chart versions differ in whether the options below are inside the http section
        for (Values section : List.of(values, values.at("http"))) {
            for (String key : List.of(
                    "middlewares",
                    "tls",
                    "encodedCharacters",
                    "sanitizePath",
                    "maxHeaderBytes",
                    "encodeQuerySemicolons")) {
                arguments.addTree(option("http." + key), section.at(key));
            }
            redirect(arguments, section.at("redirections").at("entryPoint"), "to", all);
        }
        redirect(arguments, values.at("redirectTo"), "port", all);
        boolean hasTls = values.at("tls").at("enabled").flag(true)
                && values.at("http").at("tls").at("enabled").flag(true);
        if (name.equals("websecure") && hasTls) {
            arguments.addIfAbsent(option("http.tls"), true);
        }
    }

    private void redirect(Arguments arguments, Values redirection, String targetKey, List<EntryPoint> all) {
        boolean isMap = redirection.peek().isObject();
        String target = (isMap ? redirection.at(targetKey) : redirection).text("");
        if (target.isEmpty()) {
            return;
        }
        String prefix = option("http.redirections.entryPoint.");
        arguments.add(
                prefix + "to",
                externalAddress(target, all).orElseThrow(() -> redirection.invalid("the name of an entry point")));
        List.of("scheme", "permanent", "priority").forEach(key -> arguments.addTree(prefix + key, redirection.at(key)));
    }

    /**
     * Returns the target of a redirect as an exposed port, such as {@code :443}. Given the name of an entry point, Traefik would
     * redirect clients to the container port.
     */
    static Optional<String> externalAddress(String target, List<EntryPoint> all) {
        if (target.matches(":\\d+")) {
            return Optional.of(target);
        }
        return all.stream().filter(each -> each.name.equals(target)).findFirst().map(each -> ":" + each.exposedPort());
    }

    private int exposedPort() {
        return values.at("exposedPort").number(defaults.path("exposedPort").asInt(port));
    }

    private boolean isExposed(String service) {
        Values expose = values.at("expose");
        if (!service.equals(Services.DEFAULT)) {
            return expose.at(service).flag(false);
        }
        return (expose.peek().isObject() ? expose.at("default") : expose)
                .flag(defaults.path("expose").path("default").asBoolean(false));
    }

    private List<String> protocols() {
        return values.at("http3").at("enabled").flag(false) ? List.of(protocol, "UDP") : List.of(protocol);
    }

    /** Returns the port's name, truncated because port names have at most 15 characters. */
    private String portName(String ofProtocol) {
        String full = name.toLowerCase(Locale.ROOT) + (ofProtocol.equals(protocol) ? "" : "-http3");
        return full.substring(0, Math.min(15, full.length())).replaceFirst("-+$", "");
    }

    /**
     * @param listenPort the port on which Traefik listens
     * @param isBalanced true if ServiceLB opens the exposed port on the nodes, so that a hostPort for it could not be scheduled
     */
    List<ObjectNode> containerPorts(int listenPort, boolean isBalanced) {
        int hostPort = values.at("hostPort").number(0);
        String hostIp = values.at("hostIP").text("");
        boolean hasHostPort =
                hostPort != 0 && !(isBalanced && isExposed(Services.DEFAULT) && hostPort == exposedPort());
        List<ObjectNode> ports = new ArrayList<>();
        for (String each : protocols()) {
            ObjectNode one = Json.object()
                    .put("name", portName(each))
                    .put("containerPort", values.at("containerPort").number(listenPort))
                    .put("protocol", each);
            if (hasHostPort) {
                one.put("hostPort", hostPort);
            }
            if (hasHostPort && !hostIp.isEmpty()) {
                one.put("hostIP", hostIp);
            }
            ports.add(one);
        }
        return ports;
    }

    /** @param service the key of the Service in {@code expose} */
    List<ObjectNode> servicePorts(String service) {
        List<ObjectNode> ports = new ArrayList<>();
        for (String each : protocols()) {
            ObjectNode one = Json.object()
                    .put("name", portName(each))
                    .put("port", exposedPort())
                    .put("targetPort", portName(each))
                    .put("protocol", each);
            List.of("targetPort", "nodePort", "appProtocol")
                    .forEach(key -> values.at(key).copyTo(one));
            ports.add(one);
        }
        return isExposed(service) ? ports : List.of();
    }
}
