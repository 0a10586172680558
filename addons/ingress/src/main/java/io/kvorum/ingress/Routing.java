package io.kvorum.ingress;

import io.kvorum.client.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the routing objects that come with Traefik: classes, its own routes, TLS settings and the Gateway. Single-use. */
final class Routing {
    private static final String TRAEFIK_API = "traefik.io/v1alpha1";
    private static final String GATEWAY_API = "gateway.networking.k8s.io/v1";
    private static final int RETRY_ATTEMPTS = 10;
    /** The highest priority that Traefik accepts. */
    private static final long MAX_PRIORITY = Long.MAX_VALUE - 1000;

    private final Values values;
    private final List<Manifest> manifests = new ArrayList<>();

    private Routing(Values values) {
        this.values = values;
    }

    static List<Manifest> of(Values values, InstallConfiguration configuration, ClusterState site) {
        var routing = new Routing(values);
        routing.addIngressClass(values.at("ingressClass"), !site.hasOtherIngressClass());
        if (configuration.mountsFileProvider()) {
            routing.addFileProvider(
                    values.at("providers").at("file"),
                    configuration
                            .internalEntryPoints()
                            .filter(InternalEntryPoints::servesPing)
                            .isPresent());
        }
        if (configuration.servesOwnRoutes()) {
            Manifest startup = routing.route(
                    "traefik-startup-" + site.id(), "Path(`" + Workload.STARTUP_PATH + "`)", "ping@internal");
            configuration
                    .internalEntryPoints()
                    .ifPresent(
                            internal -> startup.spec().putArray("entryPoints").add(internal.probes()));
        }
        values.at("ingressRoute").children().forEach(routing::addOptionalRoute);
        routing.addEach("tlsOptions", "TLSOption");
        routing.addEach("tlsStore", "TLSStore");
        if (configuration.hasGatewayApi()) {
            routing.addGateway(values.at("gatewayClass"), values.at("gateway"));
        } else {
            List.of("gatewayClass", "gateway").forEach(key -> values.at(key).skip());
        }
        return routing.manifests;
    }

    private Manifest add(String apiVersion, String kind, String name) {
        Manifest manifest = Manifest.of(apiVersion, kind, name);
        manifests.add(manifest);
        return manifest;
    }

    /**
     * Adds the IngressClass. A default class is written into new Ingresses, so another controller that serves Ingresses without a class
     * would no longer serve them.
     */
    private void addIngressClass(Values ingressClass, boolean isOnlyClass) {
        // without cluster-wide permissions, Traefik ignores an Ingress that names a class
        if (ingressClass.isEnabled(!TraefikRbac.isNamespaced(values))) {
            Manifest manifest = add(
                    "networking.k8s.io/v1",
                    "IngressClass",
                    ingressClass.at("name").text(Names.TRAEFIK));
            manifest.spec().put("controller", "traefik.io/ingress-controller");
            if (ingressClass.at("isDefaultClass").flag(isOnlyClass)) {
                manifest.object()
                        .withObject("/metadata/annotations")
                        .put("ingressclass.kubernetes.io/is-default-class", "true");
            }
        }
    }

    private void addFileProvider(Values file, boolean routesPing) {
        ObjectNode own = Json.object();
        own.withObject("/http/middlewares/" + InstallConfiguration.RETRY_MIDDLEWARE + "/retry")
                .put("attempts", RETRY_ATTEMPTS);
        if (routesPing) {
            ObjectNode router = own.withObject("/http/routers/kvorum-ping")
                    .put("rule", "PathPrefix(`/ping`)")
                    .put("service", "ping@internal")
                    .put("priority", MAX_PRIORITY);
            router.putArray("entryPoints").add(EntryPoint.INTERNAL);
        }
        ObjectNode files =
                add("v1", "ConfigMap", Workload.FILE_PROVIDER).object().putObject("data");
        files.put(InstallConfiguration.RETRY_FILE, own.toString());
        if (file.isEnabled(false)) {
            file.at("watch").take();
            JsonNode content = file.at("content").take();
            if (file.at("content").isSet()) { // Traefik rejects the whole directory if one file is empty
                files.put("config.yml", content.isObject() ? content.toString() : content.asString(""));
            }
        }
    }

    private Manifest route(String name, String rule, String service) {
        Manifest manifest = add(TRAEFIK_API, "IngressRoute", name);
        manifest.spec().putArray("entryPoints").add(EntryPoint.INTERNAL);
        manifest.spec()
                .putArray("routes")
                .addObject()
                .put("kind", "Rule")
                .put("match", rule)
                .putArray("services")
                .addObject()
                .put("kind", "TraefikService")
                .put("name", service);
        return manifest;
    }

    private void addOptionalRoute(Values route) {
        if (!route.isEnabled(false)) {
            return;
        }
        boolean isDashboard = route.key().equals("dashboard");
        boolean hasDefaults = isDashboard || route.key().equals("healthcheck");
        if (!hasDefaults
                && !(route.at("matchRule").isSet() && route.at("services").isSet())) {
            throw route.invalid("a route with matchRule and services");
        }
        String rule = route.at("matchRule")
                .text(isDashboard ? "PathPrefix(`/dashboard`) || PathPrefix(`/api`)" : "PathPrefix(`/ping`)");
        Manifest manifest = route("traefik-" + route.key(), rule, isDashboard ? "api@internal" : "ping@internal");
        Values ingressClass = values.at("providers").at("kubernetesCRD").at("ingressClass");
        if (ingressClass.peek().isString() && ingressClass.isSet()) {
            manifest.object()
                    .withObject("/metadata/annotations")
                    .put("kubernetes.io/ingress.class", ingressClass.text(""));
        }
        ObjectNode spec = manifest.describedBy(route).spec();
        List.of("entryPoints", "tls").forEach(key -> route.at(key).copyTo(spec));
        List.of("middlewares", "services").forEach(key -> route.at(key).copyTo((ObjectNode) spec.at("/routes/0")));
    }

    private void addEach(String section, String kind) {
        for (Values each : values.at(section).children()) {
            if (!each.peek().isNull()) {
                Manifest manifest = add(TRAEFIK_API, kind, each.key()).describedBy(each);
                ObjectNode spec = manifest.spec();
                each.children().stream()
                        .filter(field -> !field.key().equals("labels") && ChartKeys.isDefined(field.path()))
                        .forEach(field -> spec.set(field.key(), field.take().deepCopy()));
                JsonTrees.withoutNulls(spec);
            }
        }
    }

    private void addGateway(Values gatewayClass, Values gateway) {
        String className = gatewayClass.at("name").text(Names.TRAEFIK);
        if (gatewayClass.isEnabled(true)) {
            add(GATEWAY_API, "GatewayClass", className)
                    .describedBy(gatewayClass)
                    .spec()
                    .put("controllerName", "traefik.io/gateway-controller");
        }
        if (!gateway.isEnabled(true)) {
            return;
        }
        ObjectNode spec = add(GATEWAY_API, "Gateway", gateway.at("name").text("traefik-gateway"))
                .inNamespace(gateway.at("namespace"))
                .describedBy(gateway)
                .spec();
        spec.put("gatewayClassName", className);
        gateway.at("infrastructure").copyTo(spec);
        Values listeners = gateway.at("listeners");
        Set<String> names = new LinkedHashSet<>(List.of("web"));
        names.addAll(listeners.peek().propertyNames());
        names.stream()
                .filter(name -> !listeners.at(name).peek().isNull())
                .forEach(name -> spec.withArray("/listeners").add(listener(listeners.at(name))));
    }

    private static ObjectNode listener(Values given) {
        ObjectNode listener = Json.object()
                .put("name", given.key())
                .put("port", given.at("port").number(8000))
                .put("protocol", given.at("protocol").text("HTTP"));
        given.at("hostname").copyTo(listener);
        Values policy = given.at("namespacePolicy");
        if (policy.isSet()) {
            listener.withObject("/allowedRoutes")
                    .set(
                            "namespaces",
                            policy.peek().isObject()
                                    ? policy.map()
                                    : Json.object().put("from", policy.text("")));
        }
        for (String key : List.of("certificateRefs", "mode")) {
            if (given.at(key).isSet()) {
                given.at(key).copyTo(listener.withObject("/tls"));
            }
        }
        return listener;
    }
}
