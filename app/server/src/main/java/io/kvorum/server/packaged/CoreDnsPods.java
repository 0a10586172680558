package io.kvorum.server.packaged;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.BuiltInDns;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.reconcile.Result;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the real CoreDNS behind the Service {@code kube-dns}. The built-in servers answer until its first pod is available, so a cluster
 * that cannot pull the image keeps its DNS. One instance per leadership term; not thread-safe.
 */
final class CoreDnsPods {
    private static final String OWN_LINE = " # node";
    private static final String COREFILE = """
            .:53 {
                errors
                health
                ready
                prometheus :9153
                kubernetes DOMAIN in-addr.arpa ip6.arpa {
                    pods insecure
                    fallthrough in-addr.arpa ip6.arpa
                }
                hosts /etc/coredns/NodeHosts {
                    ttl 60
                    reload 15s
                    fallthrough
                }
                cache 30
                loadbalance
                loop
                reload
                import /etc/coredns/custom/*.override
                forward . /etc/resolv.conf
            }
            import /etc/coredns/custom/*.server
            """;

    private final ObjectApi api;
    private final Settings settings;
    private final Informer<Node> nodes;
    private boolean isApplied;

    /** @param registry replaces Docker Hub; null for none */
    record Settings(String domain, @Nullable String registry) {}

    CoreDnsPods(ObjectApi api, Settings settings, Informer<Node> nodes) {
        this.api = api;
        this.settings = settings;
        this.nodes = nodes;
    }

    Result reconcile() {
        api.createIfAbsent(new ConfigMapBuilder()
                .withMetadata(DnsObjects.metadata("true"))
                .withData(DnsObjects.DATA)
                .build());
        api.change(ConfigMap.class, BuiltInDns.COREDNS, this::configured);
        Optional<Deployment> deployment = api.find(Deployment.class, BuiltInDns.COREDNS);
        if (!isApplied || deployment.isEmpty()) {
            deployment
                    .filter(BuiltInDns::isPlaceholder)
                    .ifPresent(found -> api.delete(found, ObjectApi.Dependents.BACKGROUND));
            objects().forEach(this::apply);
            if (deployment.filter(BuiltInDns::isForPods).isEmpty()) {
                api.mergePatch(Deployment.class, BuiltInDns.COREDNS, "{\"spec\":{\"replicas\":2}}");
            }
            isApplied = true;
            return Result.again(Duration.ofSeconds(1));
        }
        boolean isAvailable = Optional.ofNullable(deployment.get().getStatus())
                        .map(DeploymentStatus::getAvailableReplicas)
                        .orElse(0)
                > 0;
        Optional<Service> service = api.change(Service.class, BuiltInDns.SERVICE, live -> selecting(live, isAvailable));
        return Result.again(
                Duration.ofSeconds(service.filter(BuiltInDns::isForPods).isPresent() ? 30 : 2));
    }

    private void apply(ObjectNode object) {
        object.withObject("/metadata/annotations").put(BuiltInDns.PODS_ANNOTATION, "true");
        if (settings.registry() != null
                && object.at("/spec/template/spec/containers/0") instanceof ObjectNode container) {
            container.put(
                    "image", settings.registry() + "/" + container.path("image").asString());
        }
        api.applyAt(path(object), object, "kvorum-coredns", false);
    }

    /** Keeps a Corefile and host entries that users have written. */
    private ConfigMap configured(ConfigMap map) {
        Map<String, String> data = new TreeMap<>(map.getData());
        if (data.getOrDefault("Corefile", DnsObjects.NO_COREFILE).equals(DnsObjects.NO_COREFILE)) {
            data.put("Corefile", COREFILE.replace("DOMAIN", settings.domain()));
        }
        Stream<String> ofNodes = nodes.all().stream()
                .filter(node -> NodeClaims.isServer(node)
                        || !node.getMetadata().getName().contains("."))
                .flatMap(node -> NodeClaims.addresses(node, "InternalIP").stream()
                        .map(address -> address + " " + node.getMetadata().getName() + OWN_LINE))
                .sorted();
        data.put("NodeHosts", text(Stream.concat(usersHosts(data), ofNodes)));
        return map.edit().withData(data).build();
    }

    private static Stream<String> usersHosts(Map<String, String> data) {
        return data.getOrDefault("NodeHosts", "").lines().filter(line -> !line.endsWith(OWN_LINE));
    }

    private static String text(Stream<String> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }

    /** The Service changes in two steps, so that it has endpoints when the nodes stop answering for it. */
    private static Service selecting(Service service, boolean isAvailable) {
        if (!isAvailable) {
            return service;
        }
        if (!service.getSpec().getSelector().isEmpty()) {
            return service.edit()
                    .editMetadata()
                    .addToAnnotations(BuiltInDns.PODS_ANNOTATION, "true")
                    .endMetadata()
                    .build();
        }
        return service.edit()
                .editSpec()
                .withSelector(DnsObjects.LABELS)
                .removeMatchingFromPorts(port -> "metrics".equals(port.getName()))
                .addNewPort()
                .withName("metrics")
                .withPort(9153)
                .endPort()
                .endSpec()
                .build();
    }

    /** Returns cluster DNS to the built-in servers. The Deployment is deleted last, because it shows that work remains. */
    static void remove(ObjectApi api) {
        if (api.find(Deployment.class, BuiltInDns.COREDNS)
                .filter(BuiltInDns::isForPods)
                .isEmpty()) {
            return;
        }
        api.change(
                Service.class,
                BuiltInDns.SERVICE,
                live -> live.edit()
                        .editMetadata()
                        .removeFromAnnotations(BuiltInDns.PODS_ANNOTATION)
                        .endMetadata()
                        .editSpec()
                        .withSelector(Map.<String, String>of())
                        .removeMatchingFromPorts(port -> "metrics".equals(port.getName()))
                        .endSpec()
                        .build());
        api.change(
                ConfigMap.class,
                BuiltInDns.COREDNS,
                live -> live.edit()
                        .addToData("NodeHosts", text(usersHosts(live.getData())))
                        .build());
        objects().forEach(object -> api.deleteAt(path(object), Map.of("propagationPolicy", "Background")));
    }

    private static String path(JsonNode object) {
        String version = object.path("apiVersion").asString();
        String namespace = object.at("/metadata/namespace").asString("");
        return "/%s/%s%s/%ss/%s"
                .formatted(
                        version.contains("/") ? "apis" : "api",
                        version,
                        namespace.isEmpty() ? "" : "/namespaces/" + namespace,
                        object.path("kind").asString().toLowerCase(Locale.ROOT),
                        object.at("/metadata/name").asString());
    }

    private static List<ObjectNode> objects() {
        try (InputStream in = CoreDnsPods.class.getResourceAsStream("coredns.json")) {
            return JsonMapper.shared()
                    .readTree(in)
                    .valueStream()
                    .map(ObjectNode.class::cast)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the objects of CoreDNS", e);
        }
    }
}
