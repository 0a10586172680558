package io.kvorum.server.config;

import io.kvorum.apiserver.admission.NodeLabels;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.externaletcd.OutsideEtcdConfig;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.ServerConfig.AdminKubeconfig;
import io.kvorum.server.config.ServerConfig.Admission;
import io.kvorum.server.config.ServerConfig.Cluster;
import io.kvorum.server.config.ServerConfig.HelmJobs;
import io.kvorum.server.config.ServerConfig.Listener;
import io.kvorum.server.config.ServerConfig.NodeSettings;
import io.kvorum.server.config.ServerConfig.Recovery;
import io.kvorum.servicelb.AddressPool;
import io.kvorum.sql.Datastore;
import io.kvorum.sql.DatastoreFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns settings into a {@link ServerConfig}; each default is written here, once. */
public final class ServerConfigReader {
    private static final Pattern HOST_NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9./_-]+=[A-Za-z0-9._-]*");
    private static final Pattern TAINT =
            Pattern.compile("[A-Za-z0-9./_-]+(=[A-Za-z0-9._-]*)?:(NoSchedule|PreferNoSchedule|NoExecute)");

    /** Stands for an address that was given wrongly, which is reported as a problem. */
    private static final URI NOWHERE = URI.create("https://nowhere.invalid");

    /** Arguments that upstream takes several times; of all others the last one counts. */
    private static final Set<String> REPEATED = Set.of("oidc-required-claim");

    private static final String EVERY_ADDRESS = "0.0.0.0";
    private static final String CARD = "flannel-iface";
    private static final String VIRTUAL_IP = "virtual-ip";
    private static final String VIRTUAL_IP_POOL = "virtual-ip-pool";

    private static final List<String> CRITICAL_SWITCHES = List.of(
            Cluster.NO_CLOUD_CONTROLLER,
            "disable-helm-controller",
            Cluster.NO_POLICIES,
            Cluster.EDGE_FAIL_OVER,
            Cluster.EMBEDDED_REGISTRY,
            "flannel-external-ip",
            "flannel-ipv6-masq",
            Cluster.SECRETS_ENCRYPTION);

    private final Settings settings;
    private final Machine machine;

    ServerConfigReader(Settings settings, Machine machine) {
        this.settings = settings;
        this.machine = machine;
    }

    /** @throws ConfigurationProblems everything that is wrong, at once */
    public static ServerConfig read(Settings settings, Machine machine) {
        ServerConfig config = new ServerConfigReader(settings, machine).read();
        settings.refuseIfProblematic();
        return config;
    }

    private ServerConfig read() {
        NodeSettings node = node();
        Map<String, String> apiServerArguments = arguments("kube-apiserver-arg");
        ClusterNetwork network = network(apiServerArguments);
        Path dataDir =
                Path.of(settings.text("data-dir", "/var/lib/rancher/k3s")).toAbsolutePath();
        return new ServerConfig(
                dataDir,
                listener(node),
                new Admission(secret("token"), secret("agent-token")),
                cluster(network),
                datastore(dataDir),
                kubeconfig(),
                network,
                node,
                !settings.isOn("disable-agent"),
                leftOut(),
                localVolumes(dataDir),
                helmJobs(),
                apiServerArguments,
                arguments("etcd-arg"),
                arguments("kube-controller-manager-arg"),
                arguments("kube-scheduler-arg"),
                settings.isOn("debug"),
                new SnapshotSettingsReader(settings).read(),
                recovery());
    }

    private List<String> leftOut() {
        List<String> names = new ArrayList<>(settings.list("disable"));
        if (settings.isOn(Cluster.NO_CLOUD_CONTROLLER)) {
            names.add("servicelb");
        }
        if (settings.isOn("disable-helm-controller")) {
            names.add("helm-controller");
        }
        return names;
    }

    private HelmJobs helmJobs() {
        return new HelmJobs(
                settings.text("helm-job-image").orElse(null),
                settings.text("system-default-registry").orElse(null),
                arguments("helm-controller-arg").get("job-resources"));
    }

    private Path localVolumes(Path dataDir) {
        Path folder = Path.of(settings.text(
                        "default-local-storage-path", dataDir.resolve("storage").toString()))
                .normalize();
        if (!folder.isAbsolute() || folder.getNameCount() == 0) {
            settings.problem("--default-local-storage-path must be an absolute path such as /data/volumes, not \"%s\""
                    .formatted(folder));
        }
        return folder;
    }

    private DatastoreFlags datastore(Path dataDir) {
        var flags = new DatastoreFlags(
                settings.text("datastore-endpoint", ""),
                settings.text("datastore-cafile", ""),
                settings.text("datastore-certfile", ""),
                settings.text("datastore-keyfile", ""));
        try {
            if (Datastore.parse(flags, dataDir.resolve("server")).isEmpty()) {
                OutsideEtcdConfig.of(flags.endpoint(), OutsideEtcdConfig.TlsFiles.NONE, "");
            }
        } catch (OperatorError e) {
            settings.problem(String.valueOf(e.getMessage()));
        }
        return flags;
    }

    private Recovery recovery() {
        boolean isReset = settings.isOn("cluster-reset");
        String snapshot = settings.text("cluster-reset-restore-path").orElse(null);
        if (snapshot != null && !isReset) {
            settings.problem("--cluster-reset-restore-path needs --cluster-reset");
        }
        return new Recovery(isReset, snapshot);
    }

    private Listener listener(NodeSettings node) {
        int port = settings.port("https-listen-port", 6443);
        String bindAddress = address("bind-address", EVERY_ADDRESS);
        @Nullable String virtualAddress = virtualAddress(node, bindAddress);
        return new Listener(
                bindAddress,
                port,
                address("advertise-address", node.address()),
                settings.port("advertise-port", port),
                balancerPort(),
                virtualAddress,
                servicePool(node, virtualAddress),
                Stream.concat(settings.list("tls-san").stream(), Stream.ofNullable(virtualAddress))
                        .toList(),
                isStrictAboutNames(),
                settings.isOn("etcd-expose-metrics"));
    }

    /** Of the loopback, where each node's own programs find the API. */
    int balancerPort() {
        return settings.port("lb-server-port", 6444);
    }

    private @Nullable String virtualAddress(NodeSettings node, String bindAddress) {
        if (!settings.isSet(VIRTUAL_IP)) {
            return null;
        }
        String address = address(VIRTUAL_IP, "");
        if (address.equals(node.address()) || node.externalAddresses().contains(address)) {
            settings.problem(
                    "--virtual-ip %s is this node's own address%s; use an address that is not assigned to any host"
                            .formatted(address, address.equals(node.address()) ? "" : " (--node-external-ip)"));
        }
        if (!bindAddress.equals(EVERY_ADDRESS)) {
            settings.problem("--virtual-ip requires the API server to listen on all addresses; remove --bind-address");
        }
        return address;
    }

    private AddressPool servicePool(NodeSettings node, @Nullable String virtualAddress) {
        AddressPool pool = AddressPool.NONE;
        try {
            pool = AddressPool.of(settings.list(VIRTUAL_IP_POOL));
        } catch (IllegalArgumentException e) {
            settings.problem(
                    "--virtual-ip-pool must be IPv4 addresses such as 10.0.0.200-10.0.0.220 or 10.0.0.192/28, not \"%s\""
                            .formatted(e.getMessage()));
        }
        Stream<String> ofNode = Stream.concat(Stream.of(node.address()), node.externalAddresses().stream());
        for (String taken : Stream.concat(ofNode, Stream.ofNullable(virtualAddress))
                .filter(pool::contains)
                .distinct()
                .toList()) {
            settings.problem("--virtual-ip-pool contains %s, which is already in use".formatted(taken));
        }
        if (!pool.isEmpty() && settings.isOn("disable-agent")) {
            settings.problem("--virtual-ip-pool requires servers that run a kubelet; remove --disable-agent");
        }
        return pool;
    }

    /** K3s's switch, which here also takes the word that it means. */
    private boolean isStrictAboutNames() {
        return settings.text("tls-san-security")
                .filter(value -> value.equals("strict") || value.equals("true"))
                .isPresent();
    }

    private Cluster cluster(ClusterNetwork network) {
        String backend = settings.text("flannel-backend", "vxlan");
        return new Cluster(
                server(),
                settings.isOn("cluster-init"),
                backend,
                !settings.isOn("disable-kube-proxy"),
                critical(network, backend));
    }

    /** The server to join; null for none. */
    @Nullable
    URI server() {
        return settings.isSet("server")
                ? settings.parsed(
                        "server", ServerConfigReader::serverUrl, "a URL such as https://10.0.0.1:6443", NOWHERE)
                : null;
    }

    private static URI serverUrl(String text) {
        URI url = URI.create(text.strip());
        if (!"https".equals(url.getScheme()) || url.getHost() == null) {
            throw new IllegalArgumentException(text);
        }
        return url.getPort() < 0
                ? URI.create("https://" + url.getHost() + ":443")
                : URI.create("https://" + url.getAuthority());
    }

    /** K3s's list: servers that differ in one of these would not be one cluster. */
    private SortedMap<String, String> critical(ClusterNetwork network, String backend) {
        SortedMap<String, String> critical = new TreeMap<>();
        critical.put("cluster-cidr", network.clusterCidr().toString());
        critical.put("service-cidr", network.serviceCidr().toString());
        critical.put("cluster-dns", network.clusterDns());
        critical.put("cluster-domain", network.clusterDomain());
        critical.put("flannel-backend", backend);
        critical.put(Cluster.EGRESS, settings.text(Cluster.EGRESS, "agent"));
        critical.put(Cluster.SECRETS_PROVIDER, settings.text(Cluster.SECRETS_PROVIDER, "aescbc"));
        critical.put(
                "disable=servicelb", Boolean.toString(settings.list("disable").contains("servicelb")));
        for (String flag : CRITICAL_SWITCHES) {
            critical.put(flag, Boolean.toString(settings.isOn(flag)));
        }
        return critical;
    }

    NodeSettings node() {
        String name = settings.text("node-name", machine.hostName()).toLowerCase(Locale.ROOT);
        if (settings.isOn("with-node-id")) {
            name = name + "-" + machine.nodeId().get();
        }
        if (!HOST_NAME.matcher(name).matches()) {
            settings.problem(
                    "--node-name must be lower-case letters, digits, \"-\" and \".\", not \"%s\"".formatted(name));
        }
        List<String> labels = settings.list("node-label");
        for (String label : labels) {
            check(label, name);
        }
        List<String> taints = settings.list("node-taint");
        taints.stream()
                .filter(taint -> !TAINT.matcher(taint).matches())
                .forEach(taint -> settings.problem(
                        "--node-taint must be key=value:NoSchedule (or PreferNoSchedule, NoExecute), not \"%s\""
                                .formatted(taint)));
        return new NodeSettings(
                name,
                nodeAddress(),
                addresses("node-external-ip"),
                labels,
                taints,
                settings.text("pause-image").orElse(null),
                new ContainerDefaults(
                        settings.text("default-runtime", ContainerDefaults.USUAL.runtime()),
                        settings.text("snapshotter", ContainerDefaults.USUAL.snapshotter())),
                settings.text("resolv-conf").map(Path::of).orElse(null),
                arguments("kubelet-arg"),
                Path.of(settings.text("private-registry", "/etc/rancher/k3s/registries.yaml")),
                settings.isOn("disable-default-registry-endpoint"),
                settings.isOn("prefer-bundled-bin"),
                settings.startAnnotations());
    }

    private String nodeAddress() {
        Optional<String> card = settings.text(CARD);
        if (!settings.isSet("node-ip")) {
            return card.map(this::addressOf).orElseGet(machine.address());
        }
        String address = address("node-ip", "");
        card.filter(name -> !machine.addressOfCard().apply(name).equals(Optional.of(address)))
                .ifPresent(name -> settings.warning(
                        "--%s %s does nothing with --node-ip %s: the pod network uses the interface that has that address"
                                .formatted(CARD, name, address)));
        return address;
    }

    private String addressOf(String card) {
        return machine.addressOfCard().apply(card).orElseGet(() -> {
            settings.problem("--%s %s: this host has no such network interface with an IPv4 address; see `ip address`"
                    .formatted(CARD, card));
            return "";
        });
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

    private ClusterNetwork network(Map<String, String> apiServerArguments) {
        IpNetwork pods = settings.parsed(
                "cluster-cidr",
                ServerConfigReader::ipv4Network,
                "an IPv4 range such as 10.42.0.0/16",
                IpNetwork.parse("10.42.0.0/16"));
        IpNetwork services = settings.parsed(
                "service-cidr",
                ServerConfigReader::ipv4Network,
                "an IPv4 range such as 10.43.0.0/16",
                IpNetwork.parse("10.43.0.0/16"));
        int[] ports = nodePorts(apiServerArguments);
        String dns = address("cluster-dns", services.addressAt(10));
        if (!IpNetwork.address(dns).map(services::contains).orElse(false)) {
            settings.problem("--cluster-dns %s must be inside --service-cidr %s".formatted(dns, services));
        }
        return new ClusterNetwork(
                pods, services, ports[0], ports[1], dns, settings.text("cluster-domain", "cluster.local"));
    }

    /** The argument of the API server overrides the flag, as in K3s. */
    private int[] nodePorts(Map<String, String> apiServerArguments) {
        String name = "service-node-port-range";
        String expected = "a range such as 30000-32767";
        int[] ofFlag = settings.parsed(name, ServerConfigReader::portRange, expected, new int[] {30000, 32767});
        String argument = apiServerArguments.get(name);
        try {
            return argument == null ? ofFlag : portRange(argument);
        } catch (IllegalArgumentException e) {
            settings.problem("--kube-apiserver-arg %s must be %s, not \"%s\"".formatted(name, expected, argument));
            return ofFlag;
        }
    }

    private static IpNetwork ipv4Network(String text) {
        IpNetwork network = IpNetwork.parse(text);
        if (!network.isIpv4() || network.prefix() < 8 || network.prefix() > 30) {
            throw new IllegalArgumentException(text);
        }
        return network.subnet(0, network.prefix());
    }

    private static int[] portRange(String text) {
        String[] ends = text.split("-", -1);
        if (ends.length != 2) {
            throw new IllegalArgumentException(text);
        }
        int first = Integer.parseInt(ends[0]);
        int last = Integer.parseInt(ends[1]);
        if (first < 1 || last > 65535 || first > last) {
            throw new IllegalArgumentException(text);
        }
        return new int[] {first, last};
    }

    private AdminKubeconfig kubeconfig() {
        return new AdminKubeconfig(
                Path.of(settings.text("write-kubeconfig", "/etc/rancher/k3s/k3s.yaml")),
                settings.text("write-kubeconfig-mode").isEmpty()
                        ? null
                        : settings.parsed(
                                "write-kubeconfig-mode", ServerConfigReader::mode, "an octal mode such as 644", ""),
                settings.text("write-kubeconfig-group").orElse(null));
    }

    private static String mode(String octal) {
        int bits = Integer.parseInt(octal, 8);
        if (bits < 0 || bits > 0777) {
            throw new IllegalArgumentException(octal);
        }
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        PosixFilePermission[] fromOwnerRead = PosixFilePermission.values();
        for (int i = 0; i < 9; i++) {
            if ((bits & (0400 >> i)) != 0) {
                permissions.add(fromOwnerRead[i]);
            }
        }
        return PosixFilePermissions.toString(permissions);
    }

    private List<String> addresses(String name) {
        List<String> found = new ArrayList<>();
        for (String text : settings.list(name)) {
            try {
                found.add(InetAddress.ofLiteral(text).getHostAddress());
            } catch (IllegalArgumentException e) {
                settings.problem("--%s must be an IP address, not \"%s\"".formatted(name, text));
            }
        }
        return found;
    }

    private String address(String name, String otherwise) {
        return settings.parsed(name, text -> InetAddress.ofLiteral(text).getHostAddress(), "an IP address", otherwise);
    }

    /** A secret given itself or as the name of the file that holds it. */
    @Nullable
    String secret(String name) {
        Optional<String> direct = settings.text(name);
        if (direct.isPresent()) {
            return direct.get();
        }
        Optional<String> file = settings.text(name + "-file");
        if (file.isEmpty()) {
            return null;
        }
        try {
            String text = Files.readString(Path.of(file.get())).strip();
            if (text.isEmpty()) {
                settings.problem("--%s-file %s is empty".formatted(name, file.get()));
            }
            return text;
        } catch (IOException e) {
            settings.problem("cannot read --%s-file %s: %s".formatted(name, file.get(), e));
            return null;
        }
    }

    /** A name alone switches on, as for the programs that these arguments are made for. */
    private Map<String, String> arguments(String name) {
        Map<String, String> map = new TreeMap<>();
        for (String argument : settings.list(name)) {
            String bare = argument.startsWith("--") ? argument.substring(2) : argument;
            int equals = bare.indexOf('=');
            if (equals == 0 || bare.isBlank()) {
                settings.problem("--%s must be key=value, not \"%s\"".formatted(name, argument));
            } else if (equals < 0) {
                map.put(bare, "true");
            } else {
                String key = bare.substring(0, equals);
                String value = bare.substring(equals + 1);
                map.merge(key, value, (earlier, later) -> REPEATED.contains(key) ? earlier + "\n" + later : later);
            }
        }
        return map;
    }
}
