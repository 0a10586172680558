package io.kvorum.ingress;

import io.kvorum.client.Json;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the Deployment or DaemonSet that runs Traefik. Single-use. */
final class Workload {
    /** dist/images/build gives the bundled stand-in this name. */
    static final String IMAGE = "docker.io/library/traefik:3.7.9";

    static final String FILE_PROVIDER = "traefik-file-provider";
    /** A path that an IngressRoute serves, so it responds only after Traefik has read its custom resources. */
    static final String STARTUP_PATH = "/started";

    private static final ObjectNode DEFAULTS = JsonTrees.ofYaml("""
            podSecurityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            startupProbe: {initialDelaySeconds: 2, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 600}
            readinessProbe: {initialDelaySeconds: 3, periodSeconds: 3, timeoutSeconds: 5}
            livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
            env:
            # Traefik reads its own pod to label traces and metrics
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # with client-go's defaults, watches on a server that lost power deliver no endpoints for 45 s
            - {name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "2"}
            - {name: HTTP2_PING_TIMEOUT_SECONDS, value: "3"}
            """);
    private static final List<String> POD_FIELDS = List.of(
            "dnsPolicy",
            "dnsConfig",
            "hostAliases",
            "hostUsers",
            "imagePullSecrets",
            "initContainers",
            "runtimeClassName",
            "shareProcessNamespace",
            "terminationGracePeriodSeconds");

    private final Values values;
    private final Values deployment;
    private final List<EntryPoint> entryPoints;
    private final InstallConfiguration configuration;
    private final Placement placement;
    private final ObjectNode defaults = DEFAULTS.deepCopy();
    private final ObjectNode podSpec = Json.object();
    private final ObjectNode container = podSpec.putArray("containers").addObject();

    Workload(Values values, List<EntryPoint> entryPoints, InstallConfiguration configuration, Placement placement) {
        this.values = values;
        this.deployment = values.at("deployment");
        this.entryPoints = entryPoints;
        this.configuration = configuration;
        this.placement = placement;
    }

    static String image(Values values) {
        Values image = values.at("image");
        String repository = image.at("repository").text(image.at("name").text("library/traefik"));
        boolean namesRegistry = repository.matches("([^/]*[.:][^/]*|localhost)/.*");
        String registry = image.at("registry").text(namesRegistry ? "" : "docker.io");
        String digest = image.at("digest").text("");
        return (registry.isEmpty() ? "" : registry + "/")
                + repository
                + ":"
                + image.at("tag").text(IMAGE.substring(IMAGE.lastIndexOf(':') + 1))
                + (digest.isEmpty() ? "" : "@" + digest);
    }

    /** @param isBalanced see {@link EntryPoint#containerPorts} */
    Manifest build(ClusterState site, boolean isBalanced) {
        buildContainer(isBalanced);
        new Volumes(values, configuration, podSpec, container).build();
        buildPod();
        Manifest manifest = Manifest.of("apps/v1", placement.isDaemonSet() ? "DaemonSet" : "Deployment", Names.TRAEFIK)
                .describedBy(deployment);
        ObjectNode spec = manifest.spec();
        spec.putObject("selector").set("matchLabels", Names.podLabels());
        int replicas = placement.replicas(podSpec, site.nodes(), site.nodesWithPod());
        if (!placement.isDaemonSet() && !values.at("autoscaling").isEnabled(false)) {
            spec.put("replicas", replicas);
        }
        spec.set(placement.isDaemonSet() ? "updateStrategy" : "strategy", strategy());
        deployment.at("minReadySeconds").copyTo(spec);
        deployment.at("revisionHistoryLimit").copyTo(spec);
        ObjectNode template = spec.putObject("template");
        template.set("metadata", podMetadata());
        template.set("spec", podSpec);
        return manifest;
    }

    private void buildContainer(boolean isBalanced) {
        container
                .put("name", Names.TRAEFIK)
                .put("image", image(values))
                .put("imagePullPolicy", values.at("image").at("pullPolicy").text("IfNotPresent"))
                .put("terminationMessagePolicy", "FallbackToLogsOnError");
        configuration.commandLine().forEach(container.putArray("args")::add);
        ArrayNode ports = container.putArray("ports");
        entryPoints.forEach(entryPoint ->
                ports.addAll(entryPoint.containerPorts(configuration.containerPort(entryPoint), isBalanced)));
        container.set("securityContext", withDefaults("securityContext"));
        container.putObject("resources").putObject("requests").put("cpu", "10m").put("memory", "16Mi");
        List.of("resources", "envFrom").forEach(key -> values.at(key).copyTo(container));
        deployment.at("lifecycle").copyTo(container);
        buildEnvironment();
        container.set("startupProbe", probe("startupProbe", configuration.servesOwnRoutes() ? STARTUP_PATH : "/ping"));
        container.set("readinessProbe", probe("readinessProbe", "/ping"));
        container.set("livenessProbe", probe("livenessProbe", "/ping"));
    }

    private void buildEnvironment() {
        List<JsonNode> given = values.at("env").items();
        Set<String> names = given.stream()
                .map(variable -> variable.path("name").asString(""))
                .collect(Collectors.toSet());
        ArrayNode variables = container.putArray("env");
        defaults.path("env")
                .valueStream()
                .filter(variable -> !names.contains(variable.path("name").asString()))
                .forEach(variables::add);
        variables.addAll(given);
    }

    private ObjectNode probe(String name, String path) {
        ObjectNode probe = withDefaults(name);
        if (Stream.of("httpGet", "tcpSocket", "exec").anyMatch(probe::has)) {
            return probe;
        }
        Optional<InternalEntryPoints> internal = configuration.internalEntryPoints();
        boolean isServed = path.equals(STARTUP_PATH)
                || internal.map(InternalEntryPoints::servesPing).orElse(true);
        ObjectNode target = isServed ? probe.putObject("httpGet").put("path", path) : probe.putObject("tcpSocket");
        EntryPoint shared = entryPoints.stream()
                .filter(each -> each.name().equals(EntryPoint.INTERNAL))
                .findFirst()
                .orElseThrow();
        boolean isOnHostNetwork = values.at("hostNetwork").flag(false);
        target.put("port", internal.isPresent() ? InternalEntryPoints.PROBE_PORT : shared.port());
        String host = internal.isPresent()
                ? InternalEntryPoints.probeHost(isOnHostNetwork)
                : shared.listenAddress(isOnHostNetwork);
        if (!host.isEmpty()) {
            target.put("host", host);
        }
        return probe;
    }

    private ObjectNode withDefaults(String key) {
        return JsonTrees.withoutNulls(
                JsonTrees.merge(defaults.withObjectProperty(key), values.at(key).map()));
    }

    private void buildPod() {
        podSpec.put("serviceAccountName", TraefikRbac.serviceAccount(values))
                .put("priorityClassName", values.at("priorityClassName").text("system-cluster-critical"))
                .put("enableServiceLinks", false)
                .put("terminationGracePeriodSeconds", 60)
                .set("securityContext", withDefaults("podSecurityContext"));
        if (values.at("hostNetwork").flag(false)) {
            podSpec.put("hostNetwork", true).put("dnsPolicy", "ClusterFirstWithHostNet");
        }
        POD_FIELDS.forEach(key -> deployment.at(key).copyTo(podSpec));
        podSpec.withArray("/containers")
                .addAll(deployment.at("additionalContainers").items());
        placement.addTo(podSpec);
    }

    private ObjectNode podMetadata() {
        ObjectNode metadata = Json.object();
        ObjectNode labels = values.at("commonLabels").strings();
        labels.setAll(deployment.at("podLabels").strings());
        labels.remove(Names.MANAGER_LABEL);
        metadata.set("labels", labels.setAll(Names.podLabels()));
        ObjectNode annotations = metadata.putObject("annotations");
        entryPoints.stream()
                .filter(each -> each.name().equals("metrics"))
                .forEach(metrics -> annotations
                        .put("prometheus.io/scrape", "true")
                        .put("prometheus.io/path", "/metrics")
                        .put("prometheus.io/port", Integer.toString(metrics.port())));
        annotations.setAll(deployment.at("podAnnotations").strings());
        return metadata;
    }

    /** Returns the update strategy: a node's new pod starts alongside the old one, unless both need the same host port. */
    private ObjectNode strategy() {
        ObjectNode strategy = values.at("updateStrategy").map();
        if (!strategy.path("type").asString("RollingUpdate").equals("RollingUpdate")) {
            return strategy.retain("type");
        }
        boolean usesHostPorts =
                podSpec.has("hostNetwork") || container.path("ports").findValue("hostPort") != null;
        ObjectNode usual = Json.object().put("type", "RollingUpdate");
        usual.putObject("rollingUpdate")
                .put("maxSurge", usesHostPorts ? 0 : 1)
                .put("maxUnavailable", usesHostPorts ? 1 : 0);
        return JsonTrees.withoutNulls(JsonTrees.merge(usual, strategy));
    }
}
