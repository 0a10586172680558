package io.kvorum.ingress;

import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the Services in front of Traefik. Stateless. */
final class Services {
    /** The key of the main Service in the {@code expose} of a port. */
    static final String DEFAULT = "default";

    /** Values that older charts had outside {@code service.spec}. */
    private static final List<String> SPEC_FIELDS = List.of(
            "type", "externalIPs", "loadBalancerSourceRanges", "loadBalancerClass", "ipFamilyPolicy", "ipFamilies");

    private Services() {}

    static Optional<Manifest> main(Values service, List<EntryPoint> entryPoints, Placement placement) {
        return exposing(DEFAULT, service, entryPoints, placement);
    }

    static List<Manifest> additional(Values service, List<EntryPoint> entryPoints, Placement placement) {
        List<Manifest> services = service.at("additionalServices").children().stream()
                .filter(each -> !each.key().equals(DEFAULT))
                .flatMap(each -> exposing(each.key(), each, entryPoints, placement).stream())
                .toList();
        return service.isEnabled(true) ? services : List.of();
    }

    private static Optional<Manifest> exposing(
            String key, Values service, List<EntryPoint> entryPoints, Placement placement) {
        Manifest manifest = selecting(Names.TRAEFIK + (key.equals(DEFAULT) ? "" : "-" + key))
                .describedBy(service);
        ObjectNode annotations = manifest.object().withObject("/metadata/annotations");
        annotations.put("kvorum.io/fail-fast", "true");
        annotations.setAll(service.at("annotationsTCP").strings());
        ObjectNode spec = manifest.spec().put("type", "LoadBalancer");
        ArrayNode ports = spec.putArray("ports");
        entryPoints.forEach(entryPoint -> ports.addAll(entryPoint.servicePorts(key)));
        if (key.equals(DEFAULT)) {
            spec.put("ipFamilyPolicy", "PreferDualStack");
        }
        SPEC_FIELDS.forEach(field -> service.at(field).copyTo(spec));
        JsonTrees.withoutNulls(JsonTrees.merge(spec, service.at("spec").map()));
        if (spec.path("type").asString("").equals("ClusterIP")) {
            spec.remove("externalTrafficPolicy");
            ports.forEach(port -> ((ObjectNode) port).remove("nodePort"));
        } else if (spec.path("externalTrafficPolicy").asString("").equals("Local")) {
            // users set this for allow lists, which a forwarded connection could pass with a node's address
            annotations.put(
                    "kvorum.io/strict-local",
                    annotations.path("kvorum.io/strict-local").asString("true"));
        } else if ((placement.coversAllNodes() || placement.isRestricted()) && !spec.has("externalTrafficPolicy")) {
            if (placement.coversAllNodes()) {
                spec.put("externalTrafficPolicy", "Local");
            }
            // a node with a ready Traefik pod preserves client addresses, and the other nodes forward
            annotations.put("kvorum.io/prefer-local", "true");
        }
        // one Service has the TCP and UDP ports, so annotations for a separate UDP Service cannot be applied
        if (!Values.isFalse(service.at("single").take())) {
            service.at("annotationsUDP").skip();
        }
        boolean isWanted =
                service.at("enabled").flag(true) && !spec.path("ports").isEmpty();
        return isWanted ? Optional.of(manifest) : Optional.empty();
    }

    /** True if ServiceLB, where it runs, opens the Service's ports on the nodes. */
    static boolean isBalanced(Manifest service) {
        return service.spec().path("type").asString("").equals("LoadBalancer")
                && !service.spec().has("loadBalancerClass");
    }

    static Optional<Manifest> metrics(Values prometheus, List<EntryPoint> entryPoints) {
        Values service = prometheus.at("service");
        service.skip(); // unused without the entry point metrics
        if (!service.isEnabled(false) && !prometheus.at("serviceMonitor").isEnabled(false)) {
            return Optional.empty();
        }
        return entryPoints.stream()
                .filter(each -> each.name().equals("metrics"))
                .findFirst()
                .map(metrics -> {
                    Manifest manifest = selecting("traefik-metrics").describedBy(service);
                    manifest.addLabels(metricsLabels());
                    manifest.spec()
                            .putArray("ports")
                            .addObject()
                            .put("name", "metrics")
                            .put("port", metrics.port())
                            .put("targetPort", "metrics")
                            .put("protocol", "TCP");
                    return manifest;
                });
    }

    static ObjectNode metricsLabels() {
        return Names.podLabels().put("app.kubernetes.io/component", "metrics");
    }

    private static Manifest selecting(String name) {
        Manifest manifest = Manifest.of("v1", "Service", name);
        manifest.spec().set("selector", Names.podLabels());
        return manifest;
    }
}
