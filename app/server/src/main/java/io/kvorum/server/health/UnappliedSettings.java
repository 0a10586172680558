package io.kvorum.server.health;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.kubelet.containerd.AlternativeRuntimes;
import io.kvorum.localpath.LocalStorage;
import io.kvorum.localpath.StoragePathSetting;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.replicatedstorage.ReplicatedStorage;
import io.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Finds the settings of a server that differ from the files and objects that a first start has created from them. Thread-safe. */
public final class UnappliedSettings {
    private final ServerConfig config;
    private final Optional<String> datastore;

    public UnappliedSettings(ServerConfig config) {
        this.config = config;
        this.datastore = datastore(config);
    }

    public StoragePathSetting storagePath() {
        return new StoragePathSetting(
                config.node().name(),
                config.localVolumes().toString(),
                config.site().options().values().containsKey("default-local-storage-path"));
    }

    /** Describes the differences from the data directory. The server need not run. */
    public List<String> inFiles() {
        return Stream.concat(
                        datastore.stream(), config.cluster().secretsEncryption().flatMap(this::encryption).stream())
                .toList();
    }

    /** @throws IOException if the API does not respond */
    public List<NodeProblem> check(ObjectApi api) throws IOException {
        try {
            return Stream.concat(inFiles().stream(), inObjects(api))
                    .map(detail -> new NodeProblem(ProblemKind.SETTING_NOT_APPLIED, detail))
                    .toList();
        } catch (KubernetesClientException e) {
            throw new IOException("failed to compare the settings with the cluster's objects", e);
        }
    }

    private static Optional<String> datastore(ServerConfig config) {
        Path server = config.serverDirectory();
        if (!config.datastore().endpoint().isEmpty()
                && (StoreOrigin.hasLog(server) || StoreOrigin.hasKnownServers(server))) {
            return Optional.of("--datastore-endpoint has no effect, because this server uses embedded etcd");
        }
        return config.cluster().joins()
                        && SelectedDatastore.expectedFile(config.datastoreSettings())
                                .isPresent()
                ? Optional.of("--server has no effect, because this server has its own cluster in SQLite")
                : Optional.empty();
    }

    private Optional<String> encryption(String wanted) {
        JsonNode writer;
        try {
            writer = Json.parse(Files.readString(config.serverDirectory().resolve("cred/encryption-config.json")))
                    .at("/resources/0/providers/0");
        } catch (NoSuchFileException _) {
            return config.roles().servesApi()
                            && Files.exists(config.serverDirectory().resolve("token"))
                    ? Optional.of(
                            "--secrets-encryption stops a server whose cluster has no keys; first run k3s secrets-encrypt enable")
                    : Optional.empty();
        } catch (IOException | JacksonException _) {
            return Optional.empty(); // The start repairs the file, or fails.
        }
        if (writer.has("identity")) {
            return Optional.of(
                    "--secrets-encryption is set, but encryption stays disabled until you run k3s secrets-encrypt enable");
        }
        return writer.has(wanted)
                ? Optional.empty()
                : Optional.of("--secrets-encryption-provider %s applies only after k3s secrets-encrypt rotate-keys"
                        .formatted(wanted));
    }

    private Stream<String> inObjects(ObjectApi api) {
        Optional<String> ranges = api.findAt("/apis/networking.k8s.io/v1/servicecidrs/kubernetes")
                .flatMap(found -> differing(
                        "--service-cidr",
                        config.network().serviceCidrs(),
                        "ServiceCIDR kubernetes",
                        found.at("/spec/cidrs")));
        Optional<String> dns = api.findAt("/api/v1/namespaces/kube-system/services/kube-dns")
                .filter(_ -> config.hasBuiltInDns())
                .flatMap(found -> differing(
                        "--cluster-dns",
                        config.network().clusterDns(),
                        "Service kube-dns",
                        found.at("/spec/clusterIPs")));
        Optional<String> storage =
                isDisabled(LocalStorage.NAME) ? Optional.empty() : storagePath().difference(api);
        return Stream.of(ranges, dns, storage, remainingRuntimes(api), remainingClass(api))
                .flatMap(Optional::stream);
    }

    private static Optional<String> differing(String flag, List<String> wanted, String object, JsonNode values) {
        List<String> stored = values.valueStream().map(JsonNode::asString).toList();
        return stored.isEmpty() || networks(stored).equals(networks(wanted))
                ? Optional.empty()
                : Optional.of("%s is %s, but the %s has %s"
                        .formatted(flag, String.join(",", wanted), object, String.join(",", stored)));
    }

    /** IPv6 addresses have several spellings. */
    private static List<Optional<IpNetwork>> networks(List<String> texts) {
        return texts.stream()
                .map(text -> IpNetwork.cidr(text).or(() -> IpNetwork.address(text)))
                .toList();
    }

    /** A part of the set may be the administrator's own classes. */
    private Optional<String> remainingRuntimes(ObjectApi api) {
        return isDisabled("runtimes")
                        && AlternativeRuntimes.handlers().stream()
                                .allMatch(name -> api.findAt("/apis/node.k8s.io/v1/runtimeclasses/" + name)
                                        .isPresent())
                ? Optional.of("--disable runtimes is set, but the RuntimeClasses remain until you delete them")
                : Optional.empty();
    }

    private Optional<String> remainingClass(ObjectApi api) {
        return isDisabled(ReplicatedStorage.NAME)
                ? api.findAt("/apis/storage.k8s.io/v1/storageclasses/replicated")
                        .map(
                                _ ->
                                        "--disable replicated-storage is set, but the StorageClass replicated remains until you delete it")
                : Optional.empty();
    }

    private boolean isDisabled(String component) {
        return config.disabled().contains(component);
    }
}
