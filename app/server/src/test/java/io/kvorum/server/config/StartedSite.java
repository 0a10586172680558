package io.kvorum.server.config;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.certificates.TokenFiles;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.containerd.AlternativeRuntimes;
import io.kvorum.kubelet.node.RegisteredSettings;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.network.kernel.HostNetwork;
import io.kvorum.network.probe.RangeConflicts;
import io.kvorum.secretsencryption.ProviderArguments;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.health.UnappliedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The files and objects that a server's first start leaves, and the steps of a restart that compare the settings with them. */
final class StartedSite implements AutoCloseable {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";
    /** Only its hash matters here. */
    private static final String CA = "";

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final ObjectApi api = new ObjectApi(client);

    StartedSite(ServerConfig first) throws IOException {
        Path directory =
                Files.createDirectories(first.serverDirectory().resolve("cred")).getParent();
        TokenFiles.ensure(directory, first.tokens().token(), CA);
        SecretsEncryption.read(directory, first.cluster().secretsEncryption(), arguments(first), true);
        for (Path file : first.cluster().isInit()
                ? List.of(StoreOrigin.storeDirectory(directory).resolve("member/wal/log"))
                : List.of(directory.resolve("db/state.db"), directory.resolve("db/server/cluster-id"))) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, "1");
        }
        create("/api/v1/namespaces", "{'metadata':{'name':'%s'}}", "kube-system");
        server.serve(new ApiResource("node.k8s.io", "v1", "runtimeclasses", "RuntimeClass", false, List.of("get")));
        AlternativeRuntimes.handlers()
                .forEach(name -> create("/apis/node.k8s.io/v1/runtimeclasses", "{'metadata':{'name':'%s'}}", name));
        create("/apis/storage.k8s.io/v1/storageclasses", "{'metadata':{'name':'%s'}}", "replicated");
        create(
                "/apis/networking.k8s.io/v1/servicecidrs",
                "{'metadata':{'name':'kubernetes'},'spec':{'cidrs':['%s']}}",
                first.network().serviceCidrs().getFirst());
        create(
                "/api/v1/namespaces/kube-system/services",
                "{'metadata':{'name':'kube-dns'},'spec':{'clusterIPs':['%s']}}",
                first.network().clusterDns().getFirst());
        create(
                "/api/v1/nodes",
                "{'metadata':{'name':'h1'},'spec':{'providerID':'k3s://h1','podCIDR':'%s'}}",
                "10.42.0.0/24");
        create(CONFIG_MAPS, """
                {'metadata':{'name':'local-path-config','managedFields':[{'manager':'k3s-supervisor','fieldsV1':{'f:data':{'f:config.json':{}}}}]},
                'data':{'config.json':'{\\'nodePathMap\\':[{\\'node\\':\\'DEFAULT_PATH_FOR_NON_LISTED_NODES\\',\\'paths\\':[\\'%s\\']}]}'}}""", first.localVolumes().toString());
    }

    private void create(String path, String template, String value) {
        client.raw(path, "POST", template.replace('\'', '"').replace("%s", value));
    }

    private static ProviderArguments arguments(ServerConfig config) {
        return ProviderArguments.of(ArgumentValues.ofApiServer(config.apiserverArguments()));
    }

    /** Returns the objects that a restart may update, as JSON. */
    String objects() {
        return client.raw(CONFIG_MAPS);
    }

    /** Returns the details of the problems that the server reports. */
    List<String> restart(ServerConfig config) throws IOException {
        TokenFiles.ensure(config.serverDirectory(), config.tokens().token(), CA);
        var settings = new UnappliedSettings(config);
        settings.storagePath().apply(api);
        Node node = api.find(Node.class, ObjectKey.ofCluster("h1")).orElseThrow();
        List<NodeProblem> problems = new ArrayList<>(settings.check(api));
        problems.addAll(registered(config).check(node, api));
        problems.addAll(new RangeConflicts(
                        IpNetwork.parse(config.network().clusterCidrs().getFirst()), Optional.empty())
                .on(
                        new HostNetwork(List.of(), List.of(), List.of(), Set.of()),
                        List.of(),
                        IpNetwork.cidr(node.getSpec().getPodCIDR()),
                        Optional.empty()));
        return problems.stream().map(NodeProblem::detail).toList();
    }

    private static RegisteredSettings registered(ServerConfig config) {
        Map<String, String> labels = config.node().labels().stream()
                .map(label -> label.split("="))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        List<KubeletConfig.Taint> taints = config.node().taints().stream()
                .map(taint -> taint.split("[=:]"))
                .map(parts -> new KubeletConfig.Taint(parts[0], parts[1], parts[2]))
                .toList();
        return new RegisteredSettings(labels, taints, config.cluster().hasCloudController() ? "k3s://h1" : "");
    }

    @Override
    public void close() {
        client.close();
        server.shutDown();
    }
}
