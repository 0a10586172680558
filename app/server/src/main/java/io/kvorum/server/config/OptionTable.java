package io.kvorum.server.config;

import static io.kvorum.server.config.Option.Kind.ARGUMENTS;
import static io.kvorum.server.config.Option.Kind.LIST;
import static io.kvorum.server.config.Option.Kind.SECRET;
import static io.kvorum.server.config.Option.Kind.SWITCH;
import static io.kvorum.server.config.Option.Kind.VALUE;
import static io.kvorum.server.config.Option.accepted;
import static io.kvorum.server.config.Option.acting;

import io.kvorum.snapshots.S3Option;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Every setting of {@code server} and {@code agent}: K3s's names, one line each. */
public final class OptionTable {
    /** Settings under one heading of the help. */
    public record Group(String title, List<Option> options) {
        public Group {
            options = List.copyOf(options);
        }
    }

    private static final String ALL_ROLES =
            "every server runs the whole control plane, keeps a copy of the store and votes";

    private final String command;
    private final List<Group> groups;

    private OptionTable(String command, List<Group> groups) {
        this.command = command;
        this.groups = groups;
    }

    public static OptionTable server() {
        return new OptionTable(
                "server",
                List.of(
                        general(),
                        listener(),
                        cluster(),
                        client(),
                        network(),
                        components(),
                        datastore(),
                        etcd(),
                        s3(),
                        node(),
                        runtime(),
                        logging(),
                        later()));
    }

    public static OptionTable agent() {
        return new OptionTable("agent", List.of(general(), agentCluster(), node(), runtime(), logging(), agentLater()));
    }

    /** Whose options they are. */
    String command() {
        return command;
    }

    public List<Group> groups() {
        return groups;
    }

    Stream<Option> options() {
        return groups.stream().flatMap(group -> group.options().stream());
    }

    Optional<Option> find(String flag) {
        return options().filter(option -> option.isNamed(flag)).findFirst();
    }

    private static Group general() {
        return new Group(
                "General",
                List.of(
                        acting(
                                        "config",
                                        VALUE,
                                        "Configuration file (default /etc/rancher/k3s/config.yaml)",
                                        "K3S_CONFIG_FILE")
                                .alias("c"),
                        acting("data-dir", VALUE, "Folder for all data (default /var/lib/rancher/k3s)", "K3S_DATA_DIR")
                                .alias("d")));
    }

    private static Group listener() {
        return new Group(
                "Listener",
                List.of(
                        acting("bind-address", VALUE, "Address the API listens on (default 0.0.0.0)"),
                        acting("https-listen-port", VALUE, "Port of the API (default 6443)"),
                        acting("advertise-address", VALUE, "Address that others reach the API by (default: node IP)"),
                        acting("advertise-port", VALUE, "Port that others reach the API by (default: listen port)"),
                        acting("tls-san", LIST, "Further names or addresses for the API's certificate"),
                        acting(
                                "tls-san-security",
                                SWITCH,
                                "Do not add addresses by which nodes joined to that certificate"),
                        acting(
                                "virtual-ip",
                                VALUE,
                                "Free address of the site's network that moves to a living server (on all servers)"),
                        acting(
                                "virtual-ip-pool",
                                LIST,
                                "Free addresses for Services that ask for one of their own, such as 10.0.0.200-10.0.0.220")));
    }

    private static Group cluster() {
        return new Group(
                "Cluster",
                List.of(
                        acting("token", SECRET, "Secret by which nodes join the cluster", "K3S_TOKEN")
                                .alias("t"),
                        acting("token-file", VALUE, "File that holds the token", "K3S_TOKEN_FILE"),
                        acting(
                                "agent-token",
                                SECRET,
                                "Secret by which agents can join, but no servers",
                                "K3S_AGENT_TOKEN"),
                        acting("agent-token-file", VALUE, "File that holds the agent token", "K3S_AGENT_TOKEN_FILE"),
                        acting("server", VALUE, "Join the cluster of this server, https://HOST:6443", "K3S_URL")
                                .alias("s"),
                        acting(
                                "cluster-init",
                                SWITCH,
                                "Begin a cluster of several servers, with an embedded etcd; data in SQLite moves there",
                                "K3S_CLUSTER_INIT"),
                        acting(
                                "edge-failover",
                                SWITCH,
                                "Have pods of a dead node run elsewhere within 30 s (on all servers; default 6 min)"),
                        acting(
                                "cluster-reset",
                                SWITCH,
                                "Make this server the only one, and end: for when most servers are lost, or to restore",
                                "K3S_CLUSTER_RESET"),
                        acting(
                                "cluster-reset-restore-path",
                                VALUE,
                                "With --cluster-reset: the snapshot to restore, by path, name or date")));
    }

    private static Group agentCluster() {
        return new Group(
                "Cluster",
                List.of(
                        acting("token", SECRET, "Secret by which nodes join the cluster", "K3S_TOKEN")
                                .alias("t"),
                        acting("token-file", VALUE, "File that holds the token", "K3S_TOKEN_FILE"),
                        acting("server", VALUE, "Server to join, https://HOST:6443", "K3S_URL")
                                .alias("s")));
    }

    private static Group client() {
        return new Group(
                "Admin's kubeconfig",
                List.of(
                        acting(
                                        "write-kubeconfig",
                                        VALUE,
                                        "Where to write it (default /etc/rancher/k3s/k3s.yaml)",
                                        "K3S_KUBECONFIG_OUTPUT")
                                .alias("o"),
                        acting(
                                "write-kubeconfig-mode",
                                VALUE,
                                "Its mode, such as 644 (default 600; a restart leaves it as it is)",
                                "K3S_KUBECONFIG_MODE"),
                        accepted("write-kubeconfig-name", VALUE, "Name of its cluster, user and context"),
                        acting("write-kubeconfig-group", VALUE, "Its group", "K3S_KUBECONFIG_GROUP")));
    }

    private static Group network() {
        return new Group(
                "Network",
                List.of(
                        acting("cluster-cidr", VALUE, "Addresses of pods (default 10.42.0.0/16)"),
                        acting("service-cidr", VALUE, "Addresses of Services (default 10.43.0.0/16)"),
                        acting("service-node-port-range", VALUE, "Node ports (default 30000-32767)"),
                        acting("cluster-dns", VALUE, "Address of cluster DNS (default 10.43.0.10)"),
                        acting("cluster-domain", VALUE, "Domain of the cluster (default cluster.local)"),
                        acting(
                                "flannel-backend",
                                VALUE,
                                "Pod network between nodes: vxlan (default), host-gw, or none for one of your own"),
                        accepted("flannel-ipv6-masq", SWITCH, "Masquerade IPv6 of pods"),
                        accepted("flannel-external-ip", SWITCH, "Use nodes' external addresses between nodes"),
                        acting(
                                "egress-selector-mode",
                                VALUE,
                                "How servers reach nodes: agent (default), pod or cluster also through a tunnel that the node opens;"
                                        + " disabled: only directly"),
                        accepted("servicelb-namespace", VALUE, "Namespace of the service load balancer")));
    }

    private static Group components() {
        return new Group(
                "Components",
                List.of(
                        acting("kube-apiserver-arg", ARGUMENTS, "key=value for the API server")
                                .understanding(
                                        "max-requests-inflight",
                                        "max-mutating-requests-inflight",
                                        "default-not-ready-toleration-seconds",
                                        "default-unreachable-toleration-seconds",
                                        "anonymous-auth",
                                        "enable-bootstrap-token-auth",
                                        "service-account-extend-token-expiration",
                                        "oidc-issuer-url",
                                        "oidc-client-id",
                                        "oidc-username-claim",
                                        "oidc-username-prefix",
                                        "oidc-groups-claim",
                                        "oidc-groups-prefix",
                                        "oidc-required-claim",
                                        "oidc-ca-file",
                                        "oidc-signing-algs",
                                        "authentication-config",
                                        "authentication-token-webhook-config-file",
                                        "authentication-token-webhook-cache-ttl",
                                        "authentication-token-webhook-version",
                                        "audit-policy-file",
                                        "audit-log-path",
                                        "audit-log-maxage",
                                        "audit-log-maxbackup",
                                        "audit-log-maxsize",
                                        "audit-log-compress",
                                        "audit-log-format",
                                        "audit-log-mode",
                                        "audit-log-version",
                                        "admission-control-config-file",
                                        "request-timeout",
                                        "service-node-port-range",
                                        "tls-min-version",
                                        "tls-cipher-suites",
                                        "enable-admission-plugins=NodeRestriction",
                                        "service-account-lookup=true",
                                        "profiling=false"),
                        acting(
                                        "etcd-arg",
                                        ARGUMENTS,
                                        "key=value for the embedded etcd; quota-backend-bytes also limits SQLite")
                                .understanding(
                                        "heartbeat-interval",
                                        "election-timeout",
                                        "snapshot-count",
                                        "quota-backend-bytes",
                                        "auto-compaction-mode",
                                        "auto-compaction-retention",
                                        "tls-min-version",
                                        "cipher-suites"),
                        acting("kube-controller-manager-arg", ARGUMENTS, "key=value for the controllers")
                                .alias("kube-controller-arg")
                                .understanding(
                                        "node-monitor-grace-period", "node-cidr-mask-size", "node-cidr-mask-size-ipv4"),
                        accepted("kube-scheduler-arg", ARGUMENTS, "key=value for the scheduler"),
                        accepted("kube-cloud-controller-manager-arg", ARGUMENTS, "key=value for the cloud controller")
                                .alias("kube-cloud-controller-arg"),
                        acting(
                                        "disable",
                                        LIST,
                                        "What to leave out: traefik, servicelb, local-storage, metrics-server, runtimes, or a file of server/manifests")
                                .ignoring("coredns")
                                .meaning("cluster DNS is part of every node"),
                        accepted("disable-scheduler", SWITCH, "Run no scheduler")
                                .meaning(ALL_ROLES),
                        acting(
                                "disable-cloud-controller",
                                SWITCH,
                                "Leave out servicelb and the nodes' provider ids, for a cloud's own controller"),
                        acting("disable-kube-proxy", SWITCH, "Leave Services to another program, such as Cilium"),
                        acting("disable-network-policy", SWITCH, "Enforce no network policies"),
                        acting("disable-helm-controller", SWITCH, "Install no HelmCharts"),
                        accepted("disable-apiserver", SWITCH, "Run no API server")
                                .meaning(ALL_ROLES),
                        accepted("disable-controller-manager", SWITCH, "Run no controllers")
                                .meaning(ALL_ROLES),
                        accepted("disable-etcd", SWITCH, "Run no etcd member").meaning(ALL_ROLES),
                        acting("disable-agent", SWITCH, "Run no node agent on this server"),
                        acting(
                                "secrets-encryption",
                                SWITCH,
                                "Encrypt Secrets in the store, from the cluster's first start on"),
                        acting("secrets-encryption-provider", VALUE, "aescbc (default) or secretbox"),
                        acting("default-local-storage-path", VALUE, "Where nodes keep volumes of the class local-path"),
                        acting("helm-job-image", VALUE, "Image of the Jobs that install HelmCharts"),
                        acting("helm-controller-arg", ARGUMENTS, "key=value for the Helm controller")
                                .understanding("job-resources"),
                        acting(
                                "embedded-registry",
                                SWITCH,
                                "Have nodes share images of the registries that registries.yaml names"),
                        accepted("supervisor-metrics", SWITCH, "Serve metrics on the supervisor's port")));
    }

    private static Group datastore() {
        return new Group(
                "Datastore (default: SQLite for one server, embedded etcd for several)",
                List.of(
                        acting(
                                "datastore-endpoint",
                                SECRET,
                                "sqlite, postgres://…, mysql://… or the https:// addresses of an etcd",
                                "K3S_DATASTORE_ENDPOINT"),
                        acting(
                                "datastore-cafile",
                                VALUE,
                                "Authority of the datastore's certificate",
                                "K3S_DATASTORE_CAFILE"),
                        acting(
                                "datastore-certfile",
                                VALUE,
                                "Certificate to show to the datastore",
                                "K3S_DATASTORE_CERTFILE"),
                        acting("datastore-keyfile", VALUE, "Key of that certificate", "K3S_DATASTORE_KEYFILE")));
    }

    private static Group etcd() {
        return new Group(
                "Snapshots and metrics of the store",
                List.of(
                        acting(
                                "etcd-expose-metrics",
                                SWITCH,
                                "Serve the store's metrics on the node's address, port 2381"),
                        acting("etcd-disable-snapshots", SWITCH, "Take no scheduled snapshots"),
                        acting("etcd-snapshot-name", VALUE, "First part of snapshots' names (default etcd-snapshot)"),
                        acting(
                                "etcd-snapshot-schedule-cron",
                                VALUE,
                                "When to take snapshots (default \"0 */12 * * *\")"),
                        acting("etcd-snapshot-retention", VALUE, "How many to keep (default 5)"),
                        acting(
                                "etcd-snapshot-dir",
                                VALUE,
                                "Folder for them (default server/db/snapshots in the data folder)"),
                        accepted(
                                "etcd-snapshot-reconcile-interval",
                                VALUE,
                                "Interval between checks of the snapshot list"),
                        acting("etcd-snapshot-compress", SWITCH, "Compress them")));
    }

    private static Group s3() {
        Stream<Option> ofBucket = S3Option.ALL.stream()
                .map(option -> acting(
                        "etcd-s3-" + option.name(),
                        switch (option.form()) {
                            case TEXT -> VALUE;
                            case SWITCH -> SWITCH;
                            case SECRET -> SECRET;
                        },
                        option.help(),
                        option.variable().stream().toArray(String[]::new)));
        return new Group(
                "Snapshots on S3",
                Stream.concat(Stream.of(acting("etcd-s3", SWITCH, "Copy snapshots to S3")), ofBucket)
                        .toList());
    }

    private static Group node() {
        return new Group(
                "Node",
                List.of(
                        acting("node-name", VALUE, "Name of this node (default: host name)", "K3S_NODE_NAME"),
                        acting("with-node-id", SWITCH, "Append an id of this machine to the node's name"),
                        acting("node-label", LIST, "Label to set when the node registers"),
                        acting("node-taint", LIST, "Taint to set when the node registers"),
                        acting("node-ip", VALUE, "Address of this node (default: of the default route)")
                                .alias("i"),
                        acting("node-external-ip", LIST, "Address of this node as others see it"),
                        accepted("node-internal-dns", LIST, "DNS names of this node"),
                        accepted("node-external-dns", LIST, "DNS names of this node as others see it"),
                        acting(
                                "resolv-conf",
                                VALUE,
                                "File that names the DNS servers for pods (default /etc/resolv.conf)",
                                "K3S_RESOLV_CONF"),
                        acting("flannel-iface", VALUE, "Network card whose address the node has without --node-ip"),
                        accepted("flannel-conf", VALUE, "Own configuration of the pod network"),
                        accepted("flannel-cni-conf", VALUE, "Own CNI configuration"),
                        acting(
                                        "kubelet-arg",
                                        ARGUMENTS,
                                        "key=value for the node agent; it also reads KubeletConfigurations in agent/etc/kubelet.conf.d")
                                .understanding(
                                        "config",
                                        "max-pods",
                                        "provider-id",
                                        "cloud-provider",
                                        "system-reserved",
                                        "kube-reserved",
                                        "enforce-node-allocatable",
                                        "pod-max-pids",
                                        "cgroup-driver",
                                        "allowed-unsafe-sysctls",
                                        "seccomp-default",
                                        "container-log-max-size",
                                        "container-log-max-files",
                                        "eviction-hard",
                                        "eviction-soft",
                                        "eviction-soft-grace-period",
                                        "eviction-minimum-reclaim",
                                        "eviction-pressure-transition-period",
                                        "eviction-max-pod-grace-period",
                                        "image-gc-high-threshold",
                                        "image-gc-low-threshold",
                                        "minimum-image-ttl-duration"),
                        accepted("kube-proxy-arg", ARGUMENTS, "key=value for the service proxy"),
                        accepted("protect-kernel-defaults", SWITCH, "Fail where kernel settings differ"),
                        accepted("selinux", SWITCH, "Label containers for SELinux", "K3S_SELINUX"),
                        acting(
                                "lb-server-port",
                                VALUE,
                                "Port on 127.0.0.1 that leads to the servers (default 6444)",
                                "K3S_LB_SERVER_PORT"),
                        accepted("vpn-auth", SECRET, "Credentials of a VPN", "K3S_VPN_AUTH"),
                        accepted("vpn-auth-file", VALUE, "File with credentials of a VPN", "K3S_VPN_AUTH_FILE")));
    }

    private static Group runtime() {
        return new Group(
                "Container runtime",
                List.of(
                        accepted("container-runtime-endpoint", VALUE, "Socket of another runtime"),
                        accepted("image-service-endpoint", VALUE, "Socket of another image service"),
                        acting("default-runtime", VALUE, "Runtime of pods without a RuntimeClass (default runc)"),
                        acting(
                                "disable-default-registry-endpoint",
                                SWITCH,
                                "Where registries.yaml names mirrors, pull only from them"),
                        accepted("nonroot-devices", SWITCH, "Let non-root containers use devices"),
                        acting("pause-image", VALUE, "Image of the pod sandbox"),
                        acting("snapshotter", VALUE, "Snapshotter of containerd (default overlayfs)"),
                        acting("private-registry", VALUE, "Registries file (default /etc/rancher/k3s/registries.yaml)"),
                        acting(
                                "system-default-registry",
                                VALUE,
                                "Registry that the image of Helm comes from",
                                "K3S_SYSTEM_DEFAULT_REGISTRY"),
                        accepted("image-credential-provider-bin-dir", VALUE, "Credential providers"),
                        accepted("image-credential-provider-config", VALUE, "Their configuration"),
                        acting(
                                "prefer-bundled-bin",
                                SWITCH,
                                "Use the bundled containerd, runc, CNI plugins and network tools even if the host has its own"),
                        accepted("docker", SWITCH, "Use Docker")));
    }

    private static Group logging() {
        return new Group(
                "Logging",
                List.of(
                        acting("debug", SWITCH, "Log more", "K3S_DEBUG"),
                        accepted("v", VALUE, "Level of detail"),
                        accepted("vmodule", VALUE, "Level of detail per part"),
                        acting("log", VALUE, "Log into this file; at 10 MB it is set aside, and four are kept")
                                .alias("l"),
                        acting("alsologtostderr", SWITCH, "Log to standard error as well")));
    }

    private static Group later() {
        return new Group(
                "Experimental",
                List.of(
                        accepted("rootless", SWITCH, "Run without root"),
                        accepted("enable-pprof", SWITCH, "Serve profiles"),
                        accepted("disable-apiserver-lb", SWITCH, "Use no local load balancer")));
    }

    private static Group agentLater() {
        return new Group(
                "Experimental",
                List.of(
                        accepted("rootless", SWITCH, "Run without root"),
                        accepted("bind-address", VALUE, "Address of the node agent"),
                        accepted("enable-pprof", SWITCH, "Serve profiles"),
                        acting("disable-apiserver-lb", SWITCH, "Use only the server that --server names")));
    }
}
