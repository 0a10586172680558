package io.kvorum.server.packaged;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.objects.BuiltInDns;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.model.IpFamily;
import io.kvorum.network.dns.DnsConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Creates the Deployment and the ConfigMap {@code coredns}, which scripts for K3s expect, or removes the objects of the built-in DNS
 * server. Objects of K3s or of the user remain unchanged. One instance per leadership term.
 */
final class DnsObjects implements AutoCloseable {
    /** The name in {@code --disable}. */
    static final String NAME = "coredns";

    private static final Duration UPGRADE_CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final Map<String, String> LABELS = Map.of("k8s-app", "kube-dns");
    private static final Map<String, String> DATA = Map.of(
            "Corefile",
            "# Kvorum does not read this file. Configure DNS in the ConfigMap coredns-custom.\n",
            "NodeHosts",
            "");

    private final ControlLoop loop;

    private DnsObjects(Supplier<Result> step) {
        this.loop = new ControlLoop("dns-objects", 1, _ -> step.get());
        loop.start();
        loop.enqueue(BuiltInDns.COREDNS);
    }

    /** @param pauseImage present on all nodes; an earlier release runs it after a rollback */
    static DnsObjects startCreation(KubernetesClient client, String pauseImage) {
        return new DnsObjects(() -> create(new ObjectApi(client), pauseImage));
    }

    static DnsObjects startRemoval(KubernetesClient client) {
        return new DnsObjects(() -> remove(new ObjectApi(client)));
    }

    private static Result create(ObjectApi api, String image) {
        if (api.find(Deployment.class, BuiltInDns.COREDNS).isPresent()) {
            return Result.done();
        }
        if (api.client().nodes().list().getItems().stream().anyMatch(DnsObjects::isEarlierServer)) {
            return Result.again(UPGRADE_CHECK_INTERVAL);
        }
        api.createIfAbsent(new ConfigMapBuilder()
                .withMetadata(metadata("true"))
                .withData(new TreeMap<>(DATA))
                .build());
        api.createIfAbsent(deployment(image));
        return Result.done();
    }

    /** Returns true for a server whose DNS server still binds port 53. Its status reports a Deployment without pods as an outage. */
    private static boolean isEarlierServer(Node node) {
        List<String> sockets = List.of(node.getMetadata()
                .getAnnotations()
                .getOrDefault("kvorum.io/bound-ports", "")
                .split(","));

        String prefix = "UDP/" + DnsConfig.localAddress(IpFamily.IPV4) + ":";
        return NodeClaims.isServer(node)
                && sockets.contains(prefix + 53)
                && !sockets.contains(prefix + DnsConfig.LOCAL_PORT);
    }

    /** Has K3s's selector and container name, so that a manifest for CoreDNS can be applied over it. */
    private static Deployment deployment(String image) {
        return new DeploymentBuilder()
                .withMetadata(metadata(image))
                .withNewSpec()
                .withNewSelector()
                .withMatchLabels(LABELS)
                .endSelector()
                .withNewTemplate()
                .withNewMetadata()
                .withLabels(LABELS)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName(NAME)
                .withImage(image)
                .endContainer()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }

    private static ObjectMeta metadata(String mark) {
        return new ObjectMetaBuilder()
                .withNamespace(BuiltInDns.COREDNS.namespace())
                .withName(NAME)
                .withLabels(LABELS)
                .addToAnnotations(BuiltInDns.ANNOTATION, mark)
                .build();
    }

    private static Result remove(ObjectApi api) {
        Consumer<HasMetadata> delete = object -> api.delete(object, ObjectApi.Dependents.BACKGROUND);
        api.find(Service.class, BuiltInDns.SERVICE)
                .filter(service -> BuiltInDns.isMarked(service)
                        && service.getSpec().getSelector().isEmpty())
                .ifPresent(delete);
        api.find(Deployment.class, BuiltInDns.COREDNS)
                .filter(BuiltInDns::isPlaceholder)
                .ifPresent(delete);
        api.find(ConfigMap.class, BuiltInDns.COREDNS)
                .filter(map -> BuiltInDns.isMarked(map) && DATA.equals(map.getData()))
                .ifPresent(delete);
        return Result.done();
    }

    @Override
    public void close() {
        loop.close();
    }
}
