package io.kvorum.server.config;

import io.fabric8.kubernetes.api.model.NodeAddress;
import io.kvorum.apiserver.admission.identity.NodeLabels;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.externaletcd.ExternalEtcdConfig;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.membership.ReplacementPolicy;
import io.kvorum.membership.formation.SiteKey;
import io.kvorum.model.IpFamily;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.ServerConfig.AdminKubeconfig;
import io.kvorum.server.config.ServerConfig.Cluster;
import io.kvorum.server.config.ServerConfig.HelmJobs;
import io.kvorum.server.config.ServerConfig.Listener;
import io.kvorum.server.config.ServerConfig.NodeSettings;
import io.kvorum.server.config.ServerConfig.Recovery;
import io.kvorum.server.config.ServerConfig.Tokens;
import io.kvorum.servicelb.AddressPool;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.DatastoreFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts {@link Settings} to a {@link ServerConfig}, and validates combinations of options. Not thread-safe. */
public final class ServerConfigReader {
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9./_-]+=[A-Za-z0-9._-]*");
    private static final Pattern TAINT =
            Pattern.compile("[A-Za-z0-9./_-]+(=[A-Za-z0-9._-]*)?:(NoSchedule|PreferNoSchedule|NoExecute)");

    /** Placeholder for an invalid URL, which is reported as a problem. */
    private static final URI NOWHERE = URI.create("https://nowhere.invalid");

    private static final List<Option<Boolean>> CRITICAL_SWITCHES = List.of(
            BackupOptions.DRILL,
            ServerOptions.DISABLE_CLOUD_CONTROLLER,
            ServerOptions.DISABLE_HELM_CONTROLLER,
            ServerOptions.DISABLE_NETWORK_POLICY,
            ServerOptions.EMBEDDED_REGISTRY,
            ServerOptions.FLANNEL_EXTERNAL_IP,
            ServerOptions.FLANNEL_IPV6_MASQ,
            ServerOptions.SECRETS_ENCRYPTION);

    private final Settings settings;
    private final HostInfo machine;
    private final NodeHistory history;

    ServerConfigReader(Settings settings, HostInfo machine) {
        this.settings = settings;
        this.machine = machine;
        this.history = settings.readHistory();
    }

    /** @throws ConfigurationProblems with all errors at once */
    public static ServerConfig read(Settings settings, HostInfo machine) {
        var reader = new ServerConfigReader(settings, machine);
        ServerConfig config = reader.read();
        settings.rejectIfProblematic();
        if (IpFamily.IPV6.first(config.network().clusterCidrs()).isPresent()) {
            // The default size of a node's range may not fit.
            config.controlPlane().rejectInvalidComponentArguments();
        }
        return config;
    }

    private ServerConfig read() {
        ServerRoles roles = ServerRoles.read(settings, history.data());
        boolean runsAgent = !settings.isOn(ServerOptions.DISABLE_AGENT) && !roles.isWitness();
        var networks = new NetworkReader(settings, history);
        ClusterNetwork network = networks.read();
        NodeAddressSelector selector = NodeAddressSelector.read(settings, machine);
        // Runbooks reset a cluster without the service's flags.
        boolean isReset = settings.isOn(ServerOptions.CLUSTER_RESET);
        List<IpFamily> families = isReset && !settings.isSet(ServerOptions.CLUSTER_CIDR)
                ? List.of(selector.likelyFamily())
                : IpFamily.allOf(network.clusterCidrs());
        List<String> addresses =
                selector.select(roles.isWitness() ? List.of(witnessFamily(network)) : families, settings);
        if (runsAgent && !isReset) {
            networks.checkNode(network, addresses);
        }
        String bindAddress = ApiAddressArguments.bindAddress(settings, addresses.getFirst());
        NodeSettings node = node(addresses);
        Path dataDir = settings.get(NodeOptions.DATA_DIR).toAbsolutePath();
        return new ServerConfig(
                dataDir,
                listener(node, bindAddress),
                new Tokens(
                        secret(ServerOptions.TOKEN, ServerOptions.TOKEN_FILE),
                        secret(ServerOptions.AGENT_TOKEN, ServerOptions.AGENT_TOKEN_FILE)),
                cluster(network),
                datastore(dataDir),
                kubeconfig(),
                network,
                node,
                runsAgent,
                roles,
                disabled(),
                settings.isSet(ServerOptions.COREDNS_PODS)
                        ? Optional.of(settings.isOn(ServerOptions.COREDNS_PODS))
                        : Optional.empty(),
                localVolumes(dataDir),
                helmJobs(),
                settings.arguments(ServerOptions.KUBE_APISERVER_ARG),
                settings.arguments(ServerOptions.ETCD_ARG),
                settings.arguments(ServerOptions.KUBE_CONTROLLER_MANAGER_ARG),
                settings.arguments(ServerOptions.KUBE_SCHEDULER_ARG),
                settings.isOn(NodeOptions.DEBUG),
                !settings.isOn(ServerOptions.ETCD_DISABLE_AUTO_DEFRAG),
                new SnapshotSettingsReader(settings).read(),
                BackupOptions.read(settings),
                NotificationSettingsReader.read(settings),
                site(),
                recovery());
    }

    private ServerConfig.Site site() {
        int expected = settings.find(ServerOptions.BOOTSTRAP_EXPECT).orElse(0);
        if (expected > 0) {
            checkBootstrapExpect();
        }
        return new ServerConfig.Site(
                new SiteOptions(settings, secret(ServerOptions.AGENT_TOKEN, ServerOptions.AGENT_TOKEN_FILE)),
                new ReplacementPolicy(expected, settings.get(ServerOptions.REPLACE_SERVER_AFTER)),
                UpgradeOptions.read(settings));
    }

    /** A server that has data does not search for a cluster, so it needs no token and may keep its first flags. */
    private void checkBootstrapExpect() {
        if (!settings.isSet(ServerOptions.VIRTUAL_IP)) {
            settings.problem("--bootstrap-expect needs --virtual-ip, at which a new server finds its cluster");
        }
        if (settings.isSet(ServerOptions.DATASTORE_ENDPOINT) && !namesEmbeddedEtcd()) {
            settings.problem("--bootstrap-expect needs embedded etcd; remove --datastore-endpoint");
        }
        if (settings.isSet(ServerOptions.SERVER)
                || settings.isOn(ServerOptions.CLUSTER_RESET)
                || !history.isNewServer()) {
            return;
        }
        if (settings.isOn(ServerOptions.CLUSTER_INIT)) {
            settings.problem(
                    "--bootstrap-expect lets the hosts decide which one creates the cluster; remove --cluster-init");
        }
        try {
            String token = secret(ServerOptions.TOKEN, ServerOptions.TOKEN_FILE);
            if (token == null || !SiteKey.isStrong(ServerToken.parse(token).password())) {
                settings.problem(
                        "--bootstrap-expect needs a token of at least 32 random characters; create one with: openssl rand -hex 24");
            }
        } catch (PkiException e) {
            settings.problem("--token is invalid: " + e.getMessage());
        }
    }

    /** A witness needs no ranges, so an IPv6 address in {@code --server} selects the family too. */
    private IpFamily witnessFamily(ClusterNetwork network) {
        return IpFamily.of(settings.find(ServerOptions.SERVER)
                .map(URI::getHost)
                .filter(IpFamily.IPV6::includes)
                .orElse(network.clusterCidrs().getFirst()));
    }

    private List<String> disabled() {
        List<String> names = new ArrayList<>(settings.list(ServerOptions.DISABLE));

        if (settings.isOn(ServerOptions.DISABLE_HELM_CONTROLLER)) {
            names.add("helm-controller");
        }
        return names;
    }

    private HelmJobs helmJobs() {
        return new HelmJobs(
                settings.find(ServerOptions.HELM_JOB_IMAGE).orElse(null),
                settings.find(NodeOptions.SYSTEM_DEFAULT_REGISTRY).orElse(null),
                settings.arguments(ServerOptions.HELM_CONTROLLER_ARG).get(ComponentArguments.JOB_RESOURCES.name()));
    }

    private Path localVolumes(Path dataDir) {
        Path directory = settings.find(ServerOptions.DEFAULT_LOCAL_STORAGE_PATH)
                .orElse(NodeFile.LOCAL_VOLUMES.in(dataDir))
                .normalize();
        if (!directory.isAbsolute() || directory.getNameCount() == 0) {
            settings.problem("--default-local-storage-path must be an absolute path such as /data/volumes, not \"%s\""
                    .formatted(directory));
        }
        return directory;
    }

    private DatastoreFlags datastore(Path dataDir) {
        var flags = new DatastoreFlags(
                namesEmbeddedEtcd()
                        ? ""
                        : settings.find(ServerOptions.DATASTORE_ENDPOINT).orElse(""),
                settings.find(ServerOptions.DATASTORE_CAFILE).orElse(""),
                settings.find(ServerOptions.DATASTORE_CERTFILE).orElse(""),
                settings.find(ServerOptions.DATASTORE_KEYFILE).orElse(""));
        try {
            if (Datastore.parse(flags, NodeFile.SERVER.in(dataDir)).isEmpty()) {
                ExternalEtcdConfig.of(flags.endpoint(), ExternalEtcdConfig.TlsFiles.NONE, "");
            }
        } catch (OperatorError e) {
            settings.problem(String.valueOf(e.getMessage()));
        }
        return flags;
    }

    private boolean namesEmbeddedEtcd() {
        return settings.find(ServerOptions.DATASTORE_ENDPOINT).orElse("").equals("etcd");
    }

    private Recovery recovery() {
        boolean isReset = settings.isOn(ServerOptions.CLUSTER_RESET);
        String snapshot =
                settings.find(ServerOptions.CLUSTER_RESET_RESTORE_PATH).orElse(null);
        if (snapshot != null && !isReset) {
            settings.problem("--cluster-reset-restore-path needs --cluster-reset");
        }
        return new Recovery(isReset, snapshot);
    }

    private Listener listener(NodeSettings node, String bindAddress) {
        int port = settings.get(ServerOptions.HTTPS_LISTEN_PORT);
        List<String> virtualAddresses = virtualAddresses(node, bindAddress);
        Optional<String> external = IpFamily.of(node.address()).first(node.externalAddresses());
        return new Listener(
                bindAddress,
                port,
                ApiAddressArguments.advertiseAddress(settings, IpFamily.of(node.address()))
                        .or(() -> external)
                        .orElse(reachableAddress(node, bindAddress)),
                settings.find(ServerOptions.ADVERTISE_PORT).orElse(port),
                balancerPort(),
                virtualAddresses,
                servicePool(node, virtualAddresses),
                Stream.concat(settings.list(ServerOptions.TLS_SAN).stream(), virtualAddresses.stream())
                        .toList(),
                settings.isOn(ServerOptions.TLS_SAN_SECURITY),
                settings.isOn(ServerOptions.ETCD_EXPOSE_METRICS));
    }

    /** Returns the address at which other hosts can reach the API server, if it listens on any such address. */
    private String reachableAddress(NodeSettings node, String bindAddress) {
        InetAddress bound = InetAddress.ofLiteral(bindAddress);
        if (bound.isAnyLocalAddress() || bindAddress.equals(node.address())) {
            return node.address();
        }
        if (bound.isLoopbackAddress()) {
            settings.warning(
                    "pods and other nodes cannot reach the API server, because it listens only on " + bindAddress);
            return node.address();
        }
        settings.warning(
                "the API server does not listen on the node IP; in a cluster of several servers, set --node-ip "
                        + bindAddress);
        return bindAddress;
    }

    /** Returns the loopback port on which a node's components reach the API. */
    int balancerPort() {
        return settings.get(NodeOptions.LB_SERVER_PORT);
    }

    private List<String> virtualAddresses(NodeSettings node, String bindAddress) {
        List<String> addresses = NetworkReader.lastOfEachFamily(settings.list(ServerOptions.VIRTUAL_IP));
        for (String address : addresses) {
            boolean isInternal = node.addresses().contains(address);
            if (isInternal || node.externalAddresses().contains(address)) {
                settings.problem(
                        "--virtual-ip %s is this node's own address%s; use an address that is not assigned to any host"
                                .formatted(address, isInternal ? "" : " (--node-external-ip)"));
            }
        }
        if (!addresses.isEmpty() && !InetAddress.ofLiteral(bindAddress).isAnyLocalAddress()) {
            settings.problem("--virtual-ip requires the API server to listen on all addresses; remove --bind-address");
        }
        return addresses;
    }

    private AddressPool servicePool(NodeSettings node, List<String> virtualAddresses) {
        AddressPool pool = AddressPool.NONE;
        try {
            pool = AddressPool.of(settings.list(ServerOptions.VIRTUAL_IP_POOL));
        } catch (IllegalArgumentException e) {
            settings.problem(
                    "--virtual-ip-pool must be addresses such as 10.0.0.200-10.0.0.220 or 10.0.0.192/28, not \"%s\""
                            .formatted(e.getMessage()));
        }
        Stream<String> ofNode = Stream.concat(node.addresses().stream(), node.externalAddresses().stream());
        for (String taken : Stream.concat(ofNode, virtualAddresses.stream())
                .filter(pool::contains)
                .distinct()
                .toList()) {
            settings.problem("--virtual-ip-pool contains %s, which is already in use".formatted(taken));
        }
        if (!pool.isEmpty() && settings.isOn(ServerOptions.DISABLE_AGENT)) {
            settings.problem("--virtual-ip-pool requires servers that run a kubelet; remove --disable-agent");
        }
        return pool;
    }

    private Cluster cluster(ClusterNetwork network) {
        return new Cluster(
                server(),
                settings.isOn(ServerOptions.CLUSTER_INIT)
                        || namesEmbeddedEtcd()
                        || (settings.isSet(ServerOptions.BOOTSTRAP_EXPECT) && !settings.isSet(ServerOptions.SERVER)),
                settings.get(ServerOptions.FLANNEL_BACKEND),
                !settings.isOn(ServerOptions.DISABLE_KUBE_PROXY),
                settings.isOn(ServerOptions.FLANNEL_EXTERNAL_IP),
                FailoverProfile.of(settings.find(ServerOptions.EDGE_FAILOVER)),
                critical(network));
    }

    /** Returns the server to join, or null if there is none. */
    @Nullable
    URI server() {
        return settings.isSet(ServerOptions.SERVER)
                ? settings.find(ServerOptions.SERVER).orElse(NOWHERE)
                : null;
    }

    /** Returns K3s's critical configuration values, which must be the same on all servers. */
    private SortedMap<String, String> critical(ClusterNetwork network) {
        SortedMap<String, String> critical = new TreeMap<>();
        critical.put(ServerOptions.CLUSTER_CIDR.name(), String.join(",", network.clusterCidrs()));
        critical.put(ServerOptions.SERVICE_CIDR.name(), String.join(",", network.serviceCidrs()));
        critical.put(ServerOptions.CLUSTER_DNS.name(), String.join(",", network.clusterDns()));
        for (Option<String> option : List.of(
                ServerOptions.CLUSTER_DOMAIN,
                ServerOptions.FLANNEL_BACKEND,
                ServerOptions.EGRESS_SELECTOR_MODE,
                ServerOptions.SECRETS_ENCRYPTION_PROVIDER)) {
            critical.put(option.name(), settings.get(option));
        }
        critical.put(
                "disable=servicelb",
                Boolean.toString(settings.list(ServerOptions.DISABLE).contains("servicelb")));
        for (Option<Boolean> option : CRITICAL_SWITCHES) {
            critical.put(option.name(), Boolean.toString(settings.isOn(option)));
        }
        return critical;
    }

    NodeSettings node(List<String> addresses) {
        String name = new NodeNameReader(settings, machine, history).read();
        List<String> labels = settings.list(NodeOptions.NODE_LABEL);
        for (String label : labels) {
            check(label, name);
        }
        List<String> taints = settings.list(NodeOptions.NODE_TAINT);
        taints.stream()
                .filter(taint -> !TAINT.matcher(taint).matches())
                .forEach(taint -> settings.problem(
                        "--node-taint must be key=value:NoSchedule (or PreferNoSchedule, NoExecute), not \"%s\""
                                .formatted(taint)));
        KubeletChecks.report(settings, name, addresses);
        return new NodeSettings(
                name,
                addresses,
                settings.list(NodeOptions.NODE_EXTERNAL_IP),
                dnsNames(),
                settings.get(ServerOptions.BIND_ADDRESS),
                labels,
                taints,
                settings.get(NodeOptions.PAUSE_IMAGE),
                new ContainerDefaults(
                        settings.get(NodeOptions.DEFAULT_RUNTIME),
                        settings.get(NodeOptions.SNAPSHOTTER),
                        settings.isOn(NodeOptions.NONROOT_DEVICES),
                        settings.isOn(NodeOptions.SELINUX)),
                runtime(),
                settings.find(NodeOptions.RESOLV_CONF).orElse(null),
                settings.arguments(NodeOptions.KUBELET_ARG),
                settings.arguments(NodeOptions.KUBE_PROXY_ARG),
                settings.get(NodeOptions.PRIVATE_REGISTRY),
                settings.isOn(NodeOptions.DISABLE_DEFAULT_REGISTRY_ENDPOINT),
                settings.isOn(NodeOptions.PREFER_BUNDLED_BIN),
                settings.startAnnotations(),
                settings.loadedFiles());
    }

    private List<NodeAddress> dnsNames() {
        return Stream.concat(
                        settings.list(NodeOptions.NODE_INTERNAL_DNS).stream()
                                .map(name -> new NodeAddress(name, "InternalDNS")),
                        settings.list(NodeOptions.NODE_EXTERNAL_DNS).stream()
                                .map(name -> new NodeAddress(name, "ExternalDNS")))
                .distinct()
                .toList();
    }

    private ServerConfig.RuntimeFlags runtime() {
        return new ServerConfig.RuntimeFlags(
                settings.find(NodeOptions.CONTAINER_RUNTIME_ENDPOINT).orElse(null),
                settings.find(NodeOptions.IMAGE_SERVICE_ENDPOINT).orElse(null),
                settings.get(NodeOptions.IMAGE_CREDENTIAL_PROVIDER_BIN_DIR),
                settings.get(NodeOptions.IMAGE_CREDENTIAL_PROVIDER_CONFIG),
                settings.isOn(NodeOptions.DOCKER));
    }

    private void check(String label, String node) {
        if (!LABEL.matcher(label).matches()) {
            settings.problem("--node-label must be key=value, not \"%s\"".formatted(label));
        } else if (!NodeLabels.mayBeSetByNode(label.substring(0, label.indexOf('=')))) {
            settings.problem(
                    ("--node-label %1$s: a node may not set this label on itself; remove the flag and run as an "
                                    + "administrator: kubectl label node %2$s %1$s")
                            .formatted(label, node));
        }
    }

    private AdminKubeconfig kubeconfig() {
        return new AdminKubeconfig(
                settings.get(ServerOptions.WRITE_KUBECONFIG),
                settings.find(ServerOptions.WRITE_KUBECONFIG_MODE).orElse(null),
                settings.find(ServerOptions.WRITE_KUBECONFIG_GROUP).orElse(null),
                settings.get(ServerOptions.WRITE_KUBECONFIG_NAME));
    }

    /** Returns a secret that is set directly or, failing that, in a file. */
    @Nullable
    String secret(Option<String> direct, Option<Path> inFile) {
        Optional<Path> file = settings.find(inFile);
        if (settings.isSet(direct) || file.isEmpty()) {
            return settings.find(direct).orElse(null);
        }
        try {
            String text = Files.readString(file.get()).strip();
            if (text.isEmpty()) {
                settings.problem("--%s %s is empty".formatted(inFile.name(), file.get()));
            }
            return text;
        } catch (IOException e) {
            settings.problem("cannot read --%s %s: %s".formatted(inFile.name(), file.get(), e));
            return null;
        }
    }
}
