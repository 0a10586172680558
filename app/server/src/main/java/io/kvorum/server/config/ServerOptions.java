package io.kvorum.server.config;

import static io.kvorum.server.config.OptionType.ARGUMENTS;
import static io.kvorum.server.config.OptionType.BOOLEAN;
import static io.kvorum.server.config.OptionType.BOOLEAN_OR_STRICT;
import static io.kvorum.server.config.OptionType.CIDRS;
import static io.kvorum.server.config.OptionType.COUNT;
import static io.kvorum.server.config.OptionType.CRON;
import static io.kvorum.server.config.OptionType.FILE_MODE;
import static io.kvorum.server.config.OptionType.INTERVAL;
import static io.kvorum.server.config.OptionType.IP_ADDRESS;
import static io.kvorum.server.config.OptionType.IP_ADDRESSES;
import static io.kvorum.server.config.OptionType.LIST;
import static io.kvorum.server.config.OptionType.PATH;
import static io.kvorum.server.config.OptionType.PORT;
import static io.kvorum.server.config.OptionType.PORT_RANGE;
import static io.kvorum.server.config.OptionType.SECRET;
import static io.kvorum.server.config.OptionType.SERVER_URL;
import static io.kvorum.server.config.OptionType.STRING;

import io.kvorum.server.config.Option.Scope;
import io.kvorum.server.config.Option.Support;
import io.kvorum.server.config.OptionType.PortRange;
import io.kvorum.snapshots.S3Option;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Declares the options of {@code server}, with K3s's names; {@link NodeOptions} has the groups that {@code agent} shares. A
 * declaration is enough for the flag, the configuration file key, the environment variable, the help and
 * docs/reference/flags.md. Read the value with {@link Settings#get} or {@link Settings#find}. Thread-safe.
 */
public final class ServerOptions {
    private static final OptionGroup LISTENER = OptionGroup.ofServer("Listener", Scope.NODE);
    private static final OptionGroup CLUSTER = OptionGroup.ofServer("Cluster", Scope.NODE);
    private static final OptionGroup KUBECONFIG = OptionGroup.ofServer("Admin kubeconfig", Scope.NODE);
    private static final OptionGroup NETWORK = OptionGroup.ofServer("Networking", Scope.SITE);
    private static final OptionGroup COMPONENTS = OptionGroup.ofServer("Components", Scope.NODE);
    private static final OptionGroup DATASTORE = OptionGroup.ofServer("Datastore", Scope.NODE);
    private static final OptionGroup SNAPSHOTS = OptionGroup.ofServer("Snapshots", Scope.SITE);
    private static final OptionGroup S3 = OptionGroup.ofServer("Snapshots on S3", Scope.SITE);
    private static final OptionGroup NOTIFICATIONS = OptionGroup.ofServer("Notifications", Scope.SITE);
    static final List<OptionGroup> GROUPS = List.of(
            LISTENER,
            CLUSTER,
            KUBECONFIG,
            NETWORK,
            COMPONENTS,
            DATASTORE,
            SNAPSHOTS,
            S3,
            BackupOptions.GROUP,
            NOTIFICATIONS,
            UpgradeOptions.GROUP);

    static final Option<String> BIND_ADDRESS = LISTENER.flag("bind-address", IP_ADDRESS)
            .defaultValue("0.0.0.0")
            .onAgent(Support.SUPPORTED)
            .help("IP address that the API server and the kubelet listen on");
    public static final Option<Integer> HTTPS_LISTEN_PORT =
            LISTENER.flag("https-listen-port", PORT).defaultValue("6443").help("Port that the API server listens on");
    static final Option<String> ADVERTISE_ADDRESS = LISTENER.flag("advertise-address", IP_ADDRESS)
            .computedDefault("the external IP, the bind address, or the node IP")
            .help("IP address that the API server advertises to the cluster");
    static final Option<Integer> ADVERTISE_PORT = LISTENER.flag("advertise-port", PORT)
            .computedDefault("the listen port")
            .help("Port that the API server advertises to the cluster");
    static final Option<String> TLS_SAN = LISTENER.flag("tls-san", LIST)
            .help("Additional hostnames or IP addresses for the API server's certificate");
    static final Option<Boolean> TLS_SAN_SECURITY = LISTENER.flag("tls-san-security", BOOLEAN_OR_STRICT)
            .help("Do not add the addresses that nodes join through to the API server's certificate");
    static final Option<String> VIRTUAL_IP = LISTENER.flag("virtual-ip", IP_ADDRESSES)
            .scope(Scope.SITE)
            .help("Unused IP address on the local network that fails over between servers, one per IP family");
    static final Option<String> VIRTUAL_IP_POOL = LISTENER.flag("virtual-ip-pool", LIST)
            .scope(Scope.SITE)
            .help("Unused IP addresses for Services that request a dedicated one, such as 10.0.0.200-10.0.0.220");

    public static final Option<String> TOKEN = CLUSTER.flag("token", SECRET)
            .alias("t")
            .variable("K3S_TOKEN")
            .onAgent(Support.SUPPORTED)
            .help("Shared secret that nodes use to join the cluster");
    static final Option<Path> TOKEN_FILE = CLUSTER.flag("token-file", PATH)
            .variable("K3S_TOKEN_FILE")
            .onAgent(Support.SUPPORTED)
            .help("File that contains the token");
    static final Option<String> AGENT_TOKEN = CLUSTER.flag("agent-token", SECRET)
            .scope(Scope.SITE)
            .variable("K3S_AGENT_TOKEN")
            .help("Shared secret that lets agents join, but not servers");
    static final Option<Path> AGENT_TOKEN_FILE = CLUSTER.flag("agent-token-file", PATH)
            .variable("K3S_AGENT_TOKEN_FILE")
            .help("File that contains the agent token");
    static final Option<URI> SERVER = CLUSTER.flag("server", SERVER_URL)
            .alias("s")
            .variable("K3S_URL")
            .onAgent(Support.SUPPORTED)
            .help("URL of a server of the cluster to join, https://HOST:6443");
    static final Option<Boolean> CLUSTER_INIT = CLUSTER.flag("cluster-init", BOOLEAN)
            .variable("K3S_CLUSTER_INIT")
            .help("Start a multi-server cluster with embedded etcd; existing data is migrated to it");
    public static final Option<Integer> BOOTSTRAP_EXPECT = CLUSTER.flag("bootstrap-expect", OptionType.SERVER_COUNT)
            .scope(Scope.SITE)
            .help(
                    "Number of servers; a new one joins the cluster at --virtual-ip, or creates it with this many new hosts that have the same --token");
    static final Option<Duration> REPLACE_SERVER_AFTER = CLUSTER.flag("replace-server-after", INTERVAL)
            .scope(Scope.SITE)
            .defaultValue("5m")
            .help(
                    "With --bootstrap-expect, the time for which a server must be unreachable before a new one replaces it; 0 never removes a server");
    static final Option<Boolean> EDGE_FAILOVER = CLUSTER.flag("edge-failover", BOOLEAN)
            .scope(Scope.SITE)
            .defaultValue("true")
            .help(
                    "Reschedule a failed node's pods within seconds; a single server does so only if the flag is set. With false, pods are evicted after 340 s, as in K3s");
    public static final Option<Boolean> CLUSTER_RESET = CLUSTER.flag("cluster-reset", BOOLEAN)
            .variable("K3S_CLUSTER_RESET")
            .help("Make this server the only etcd member and exit; use it after quorum loss or to restore a snapshot");
    static final Option<String> CLUSTER_RESET_RESTORE_PATH = CLUSTER.flag("cluster-reset-restore-path", STRING)
            .help("With --cluster-reset, the snapshot to restore: a path, name or date");

    static final Option<Path> WRITE_KUBECONFIG = KUBECONFIG
            .flag("write-kubeconfig", PATH)
            .alias("o")
            .variable("K3S_KUBECONFIG_OUTPUT")
            .defaultValue("/etc/rancher/k3s/k3s.yaml")
            .help("Path of the admin kubeconfig");
    static final Option<String> WRITE_KUBECONFIG_MODE = KUBECONFIG
            .flag("write-kubeconfig-mode", FILE_MODE)
            .variable("K3S_KUBECONFIG_MODE")
            .computedDefault("600, or the existing file's mode")
            .help("File mode of the admin kubeconfig, such as 644");
    static final Option<String> WRITE_KUBECONFIG_NAME = KUBECONFIG
            .flag("write-kubeconfig-name", STRING)
            .defaultValue("default")
            .help("Name of the cluster, user and context in the admin kubeconfig");
    static final Option<String> WRITE_KUBECONFIG_GROUP = KUBECONFIG
            .flag("write-kubeconfig-group", STRING)
            .variable("K3S_KUBECONFIG_GROUP")
            .help("Group that owns the admin kubeconfig");

    static final Option<String> CLUSTER_CIDR = NETWORK.flag("cluster-cidr", CIDRS)
            .scope(Scope.SITE_AT_CREATION)
            .defaultValue("10.42.0.0/16")
            .help("Range for pod IPs; for dual stack, an IPv4 and an IPv6 range");
    static final Option<String> SERVICE_CIDR = NETWORK.flag("service-cidr", CIDRS)
            .scope(Scope.SITE_AT_CREATION)
            .defaultValue("10.43.0.0/16")
            .help("Range for Service cluster IPs; for dual stack, an IPv4 and an IPv6 range");
    static final Option<PortRange> SERVICE_NODE_PORT_RANGE = NETWORK.flag("service-node-port-range", PORT_RANGE)
            .defaultValue("30000-32767")
            .help("Port range for NodePort Services");
    static final Option<String> CLUSTER_DNS = NETWORK.flag("cluster-dns", IP_ADDRESSES)
            .scope(Scope.SITE_AT_CREATION)
            .computedDefault("address 10 of --service-cidr")
            .help("Cluster IP of the DNS Service");
    static final Option<String> CLUSTER_DOMAIN = NETWORK.flag("cluster-domain", STRING)
            .scope(Scope.SITE_AT_CREATION)
            .defaultValue("cluster.local")
            .help("DNS domain of the cluster");
    static final Option<Boolean> COREDNS_PODS = NETWORK.flag("coredns-pods", BOOLEAN)
            .scope(Scope.SITE)
            .help(
                    "Run the real CoreDNS instead of the built-in DNS servers; without this flag, a cluster keeps its choice, and a new one with --flannel-backend=none gets CoreDNS");
    static final Option<String> FLANNEL_BACKEND = NETWORK.flag("flannel-backend", STRING)
            .scope(Scope.SITE_AT_CREATION)
            .defaultValue("vxlan")
            .help("Pod network backend: vxlan, host-gw, wireguard-native, or none to install another CNI plugin");
    static final Option<Boolean> FLANNEL_IPV6_MASQ =
            NETWORK.flag("flannel-ipv6-masq", BOOLEAN).help("Masquerade the IPv6 traffic of pods");
    static final Option<Boolean> FLANNEL_EXTERNAL_IP = NETWORK.flag("flannel-external-ip", BOOLEAN)
            .scope(Scope.SITE_AT_CREATION)
            .help("Use external node IPs for pod traffic between nodes");
    static final Option<String> EGRESS_SELECTOR_MODE = NETWORK.flag("egress-selector-mode", STRING)
            .defaultValue("agent")
            .help(
                    "With agent, pod or cluster, servers can also reach a node through a tunnel that it opens; with disabled, only directly");
    static final Option<String> SERVICELB_NAMESPACE =
            NETWORK.flag("servicelb-namespace", STRING).ignored().help("Namespace of the ServiceLB pods");

    static final Option<String> KUBE_APISERVER_ARG = COMPONENTS
            .flag("kube-apiserver-arg", ARGUMENTS)
            .arguments(ComponentArguments::apiServer)
            .help("API server argument, as key=value");
    static final Option<String> ETCD_ARG = COMPONENTS
            .flag("etcd-arg", ARGUMENTS)
            .arguments(ComponentArguments::etcd)
            .help("Embedded etcd argument, as key=value; quota-backend-bytes also limits SQLite");
    static final Option<String> KUBE_CONTROLLER_MANAGER_ARG = COMPONENTS
            .flag("kube-controller-manager-arg", ARGUMENTS)
            .alias("kube-controller-arg")
            .arguments(ComponentArguments::controllerManager)
            .help("Controller manager argument, as key=value");
    static final Option<String> KUBE_SCHEDULER_ARG = COMPONENTS
            .flag("kube-scheduler-arg", ARGUMENTS)
            .arguments(ComponentArguments::scheduler)
            .help("Scheduler argument, as key=value");
    static final Option<String> KUBE_CLOUD_CONTROLLER_MANAGER_ARG = COMPONENTS
            .flag("kube-cloud-controller-manager-arg", ARGUMENTS)
            .alias("kube-cloud-controller-arg")
            .ignored()
            .help("Cloud controller manager argument, as key=value");
    public static final Option<String> DISABLE = COMPONENTS
            .flag("disable", LIST)
            .scope(Scope.SITE)
            .help(
                    "Packaged components to disable: coredns, traefik, servicelb, local-storage, replicated-storage, metrics-server, runtimes, or a manifest in server/manifests");
    static final Option<Boolean> DISABLE_SCHEDULER =
            COMPONENTS.flag("disable-scheduler", BOOLEAN).help("Disable the scheduler");
    static final Option<Boolean> DISABLE_CLOUD_CONTROLLER = COMPONENTS
            .flag("disable-cloud-controller", BOOLEAN)
            .scope(Scope.SITE)
            .help("Do not set node provider IDs, to run an external cloud controller manager");
    static final Option<Boolean> DISABLE_KUBE_PROXY = COMPONENTS
            .flag("disable-kube-proxy", BOOLEAN)
            .scope(Scope.SITE)
            .help("Disable the service proxy, to use a replacement such as Cilium");
    static final Option<Boolean> DISABLE_NETWORK_POLICY = COMPONENTS
            .flag("disable-network-policy", BOOLEAN)
            .scope(Scope.SITE)
            .help("Disable the enforcement of NetworkPolicies");
    static final Option<Boolean> DISABLE_HELM_CONTROLLER = COMPONENTS
            .flag("disable-helm-controller", BOOLEAN)
            .scope(Scope.SITE)
            .help("Disable the Helm controller, which installs HelmCharts");
    static final Option<Boolean> DISABLE_APISERVER =
            COMPONENTS.flag("disable-apiserver", BOOLEAN).help("Do not offer the Kubernetes API to other hosts");
    static final Option<Boolean> DISABLE_CONTROLLER_MANAGER =
            COMPONENTS.flag("disable-controller-manager", BOOLEAN).help("Disable the controller manager");
    static final Option<Boolean> DISABLE_ETCD = COMPONENTS
            .flag("disable-etcd", BOOLEAN)
            .help("Do not run an etcd member, and use those of the cluster at --server");
    public static final Option<Boolean> WITNESS = COMPONENTS
            .flag("witness", BOOLEAN)
            .help("Run only an etcd member, as the third vote for two servers; it stores the cluster's data");
    public static final Option<Boolean> DISABLE_AGENT =
            COMPONENTS.flag("disable-agent", BOOLEAN).help("Do not run a kubelet on this server");
    static final Option<Boolean> SECRETS_ENCRYPTION = COMPONENTS
            .flag("secrets-encryption", BOOLEAN)
            .scope(Scope.SITE_AT_CREATION)
            .help("Encrypt Secrets at rest; set it when the cluster is first started");
    static final Option<String> SECRETS_ENCRYPTION_PROVIDER = COMPONENTS
            .flag("secrets-encryption-provider", STRING)
            .scope(Scope.SITE_AT_CREATION)
            .defaultValue("aescbc")
            .help("Encryption provider for Secrets: aescbc or secretbox");
    static final Option<Path> DEFAULT_LOCAL_STORAGE_PATH = COMPONENTS
            .flag("default-local-storage-path", PATH)
            .scope(Scope.SITE)
            .computedDefault("DATA_DIR/storage")
            .help("Directory for volumes of the local-path StorageClass");
    static final Option<String> HELM_JOB_IMAGE = COMPONENTS
            .flag("helm-job-image", STRING)
            .scope(Scope.SITE)
            .computedDefault("the bundled image")
            .help("Image of the Jobs that install HelmCharts");
    static final Option<String> HELM_CONTROLLER_ARG = COMPONENTS
            .flag("helm-controller-arg", ARGUMENTS)
            .scope(Scope.SITE)
            .arguments(ComponentArguments::helmController)
            .help("Helm controller argument, as key=value");
    static final Option<Boolean> EMBEDDED_REGISTRY = COMPONENTS
            .flag("embedded-registry", BOOLEAN)
            .scope(Scope.SITE)
            .help("Share images between nodes for the registries listed in registries.yaml");
    static final Option<Boolean> SUPERVISOR_METRICS =
            COMPONENTS.flag("supervisor-metrics", BOOLEAN).ignored().help("Serve metrics on the supervisor port");

    static final Option<String> DATASTORE_ENDPOINT = DATASTORE
            .flag("datastore-endpoint", SECRET)
            .variable("K3S_DATASTORE_ENDPOINT")
            .computedDefault("SQLite for one server, embedded etcd for several")
            .help(
                    "Datastore to use: sqlite, etcd (as --cluster-init), postgres://…, mysql://… or the https:// URLs of an external etcd");
    static final Option<String> DATASTORE_CAFILE = DATASTORE
            .flag("datastore-cafile", STRING)
            .variable("K3S_DATASTORE_CAFILE")
            .help("CA file used to verify the datastore's TLS certificate");
    static final Option<String> DATASTORE_CERTFILE = DATASTORE
            .flag("datastore-certfile", STRING)
            .variable("K3S_DATASTORE_CERTFILE")
            .help("Client certificate file used to authenticate to the datastore");
    static final Option<String> DATASTORE_KEYFILE = DATASTORE
            .flag("datastore-keyfile", STRING)
            .variable("K3S_DATASTORE_KEYFILE")
            .help("Private key file of the datastore client certificate");
    static final Option<Boolean> ETCD_EXPOSE_METRICS =
            DATASTORE.flag("etcd-expose-metrics", BOOLEAN).help("Also serve etcd metrics on the node IP, port 2381");
    static final Option<Boolean> ETCD_DISABLE_AUTO_DEFRAG = DATASTORE
            .flag("etcd-disable-auto-defrag", BOOLEAN)
            .help("Disable the automatic defragmentation of this server's embedded etcd member");

    static final Option<Boolean> ETCD_DISABLE_SNAPSHOTS =
            SNAPSHOTS.flag("etcd-disable-snapshots", BOOLEAN).help("Disable scheduled snapshots");
    static final Option<String> ETCD_SNAPSHOT_NAME = SNAPSHOTS
            .flag("etcd-snapshot-name", STRING)
            .defaultValue("etcd-snapshot")
            .help("Name prefix of scheduled snapshots");
    static final Option<String> ETCD_SNAPSHOT_SCHEDULE_CRON = SNAPSHOTS
            .flag("etcd-snapshot-schedule-cron", CRON)
            .defaultValue("0 */12 * * *")
            .help("Snapshot schedule in cron format");
    static final Option<Integer> ETCD_SNAPSHOT_RETENTION = SNAPSHOTS
            .flag("etcd-snapshot-retention", COUNT)
            .defaultValue("5")
            .help("Number of scheduled snapshots to keep; 0 keeps all");
    static final Option<Path> ETCD_SNAPSHOT_DIR = SNAPSHOTS
            .flag("etcd-snapshot-dir", PATH)
            .scope(Scope.NODE)
            .computedDefault("DATA_DIR/server/db/snapshots")
            .help("Directory to save snapshots in");
    static final Option<String> ETCD_SNAPSHOT_RECONCILE_INTERVAL = SNAPSHOTS
            .flag("etcd-snapshot-reconcile-interval", STRING)
            .ignored()
            .help("Interval at which the snapshot list is reconciled");
    static final Option<Boolean> ETCD_SNAPSHOT_COMPRESS =
            SNAPSHOTS.flag("etcd-snapshot-compress", BOOLEAN).help("Compress snapshots");
    static final Option<Duration> ETCD_SNAPSHOT_RESTORE_TEST_INTERVAL = SNAPSHOTS
            .flag("etcd-snapshot-restore-test-interval", INTERVAL)
            .defaultValue("168h")
            .help("Time between test restores of the newest snapshot; 0 disables them");

    static final Option<Boolean> ETCD_S3 = S3.flag("etcd-s3", BOOLEAN).help("Upload snapshots to S3");
    /** The S3 options, keyed by the name of their {@link S3Option}. {@code etcd-snapshot} uses the same options. */
    static final Map<String, Option<String>> ETCD_S3_OPTIONS = s3Options();

    // Not K3S_ variables: after a rollback, a release that does not know them would publish them in a Node annotation.
    static final Option<String> NOTIFY_URL = NOTIFICATIONS
            .flag("notify-url", OptionType.SECRETS)
            .variable("KVORUM_NOTIFY_URL")
            .help(
                    "URL that receives each change of health as JSON; prefix it with slack=, ntfy= or alertmanager= for those formats");
    static final Option<String> HEARTBEAT_URL = NOTIFICATIONS
            .flag("heartbeat-url", SECRET)
            .variable("KVORUM_HEARTBEAT_URL")
            .help("URL that receives a request every minute, so that the receiver can detect a site that is down");
    static final Option<String> SITE_NAME = NOTIFICATIONS
            .flag("site-name", STRING)
            .variable("KVORUM_SITE_NAME")
            .computedDefault("kvorum- and a hash of the server CA")
            .help("Name of this cluster in notifications");

    private ServerOptions() {}

    private static Map<String, Option<String>> s3Options() {
        Map<String, Option<String>> options = new TreeMap<>();
        for (S3Option option : S3Option.ALL) {
            var declaration = S3.flag(
                    "etcd-s3-" + option.name(),
                    switch (option.form()) {
                        case TEXT -> STRING;
                        case SECRET -> SECRET;
                        case SWITCH -> OptionType.UNPARSED_BOOLEAN;
                    });
            option.variable().ifPresent(declaration::variable);
            options.put(option.name(), declaration.help(option.help()));
        }
        return Collections.unmodifiableMap(options);
    }
}
