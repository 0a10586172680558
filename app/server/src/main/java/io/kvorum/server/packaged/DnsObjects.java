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
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.BuiltInDns;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.server.config.ServerConfig;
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

    static final Map<String, String> LABELS = Map.of("k8s-app", "kube-dns");
    static final String NO_COREFILE =
            "# Kvorum does not read this file. Configure DNS in the ConfigMap coredns-custom.\n";
    static final Map<String, String> DATA = Map.of("Corefile", NO_COREFILE, "NodeHosts", "");

    private final ControlLoop loop;

    private DnsObjects(Supplier<Result> step) {
        this.loop = new ControlLoop("dns-objects", 1, _ -> step.get());
        loop.start();
        loop.enqueue(BuiltInDns.COREDNS);
    }

    static DnsObjects start(KubernetesClient client, ServerConfig config, Informer<Node> nodes) {
        var api = new ObjectApi(client);
        var pods = new CoreDnsPods(
                api,
                new CoreDnsPods.Settings(
                        config.network().clusterDomain(), config.helmJobs().registry()),
                nodes);
        return new DnsObjects(() -> {
            if (config.hasDnsPods().orElseGet(() -> hasPodsByDefault(api, config))) {
                return pods.reconcile();
            }
            CoreDnsPods.remove(api);
            return config.runsAgent() ? create(api, config.node().pauseImage()) : Result.done();
        });
    }

    /** A cluster keeps what it has. A new one with another CNI plugin gets pods, because that plugin's policies select them. */
    private static boolean hasPodsByDefault(ObjectApi api, ServerConfig config) {
        return api.find(Deployment.class, BuiltInDns.COREDNS)
                .map(BuiltInDns::isForPods)
                .orElse(config.cluster().flannelBackend().equals("none"));
    }

    static DnsObjects startRemoval(KubernetesClient client) {
        return new DnsObjects(() -> remove(new ObjectApi(client)));
    }

    private static Result create(ObjectApi api, String image) {
        if (api.find(Deployment.class, BuiltInDns.COREDNS).isPresent()) {
            return Result.done();
        }
        api.createIfAbsent(new ConfigMapBuilder()
                .withMetadata(metadata("true"))
                .withData(new TreeMap<>(DATA))
                .build());
        api.createIfAbsent(deployment(image));
        return Result.done();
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

    static ObjectMeta metadata(String mark) {
        return new ObjectMetaBuilder()
                .withNamespace(BuiltInDns.COREDNS.namespace())
                .withName(NAME)
                .withLabels(LABELS)
                .addToAnnotations(BuiltInDns.ANNOTATION, mark)
                .build();
    }

    private static Result remove(ObjectApi api) {
        CoreDnsPods.remove(api);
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
