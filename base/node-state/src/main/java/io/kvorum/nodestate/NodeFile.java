package io.kvorum.nodestate;

import static io.kvorum.nodestate.NodeFile.Owner.ADMINISTRATOR;
import static io.kvorum.nodestate.NodeFile.Owner.CONTAINERD;
import static io.kvorum.nodestate.NodeFile.Owner.CONTROL_PLANE;
import static io.kvorum.nodestate.NodeFile.Owner.DATASTORE;
import static io.kvorum.nodestate.NodeFile.Owner.INSTALLER;
import static io.kvorum.nodestate.NodeFile.Owner.KUBELET;
import static io.kvorum.nodestate.NodeFile.Owner.NODE;
import static io.kvorum.nodestate.NodeFile.Owner.VOLUMES;
import static io.kvorum.nodestate.NodeFile.Protection.CHECKSUM;
import static io.kvorum.nodestate.NodeFile.Protection.COPY;
import static io.kvorum.nodestate.NodeFile.Protection.NONE;
import static io.kvorum.nodestate.NodeFile.Protection.OWN_FORMAT;
import static io.kvorum.nodestate.NodeFile.WhenFull.CONTINUES;
import static io.kvorum.nodestate.NodeFile.WhenFull.FAILS;
import static io.kvorum.nodestate.NodeFile.WhenFull.NOT_WRITTEN;
import static io.kvorum.nodestate.NodeFile.WhenMissing.CREATED;
import static io.kvorum.nodestate.NodeFile.WhenMissing.FETCHED;
import static io.kvorum.nodestate.NodeFile.WhenMissing.LOST;
import static io.kvorum.nodestate.NodeFile.WhenMissing.NORMAL;
import static io.kvorum.nodestate.NodeFile.WhenMissing.REJOINS_OR_STOPS;
import static io.kvorum.nodestate.NodeFile.WhenMissing.RESTORED;

import java.nio.file.Path;

/**
 * The table of Kvorum's own files and directories on a node. A relative path starts at the data directory. A directory's row covers the
 * files in it that have no row. docs/reference/paths.md is generated from the table, and describes the contents and the columns.
 */
public enum NodeFile {
    CONFIG("/etc/rancher/k3s/config.yaml", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    CONFIG_DIRECTORY("/etc/rancher/k3s/config.yaml.d", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    KUBECONFIG("/etc/rancher/k3s/k3s.yaml", CONTROL_PLANE, NONE, CREATED, FAILS),
    REGISTRIES("/etc/rancher/k3s/registries.yaml", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    RELEASE_KEY("/etc/rancher/k3s/release-key.pem", INSTALLER, NONE, NORMAL, NOT_WRITTEN),
    HOST_DATA_MOUNT("/etc/rancher/node/data-mount", NODE, CHECKSUM, CREATED, CONTINUES),
    FURTHER_MOUNTS("/etc/rancher/node/data-mount.d", NODE, CHECKSUM, CREATED, CONTINUES),
    NODE_ID("/etc/rancher/node/id", NODE, COPY, CREATED, FAILS),
    NODE_PASSWORD("/etc/rancher/node/password", NODE, COPY, RESTORED, FAILS),

    RUN("/run/k3s", NODE, NONE, CREATED, FAILS),
    PROGRAMS("/run/k3s/bin", KUBELET, NONE, CREATED, FAILS),
    CONTAINERD_RUN("/run/k3s/containerd", CONTAINERD, NONE, CREATED, FAILS),
    CONTAINERD_SOCKET("/run/k3s/containerd/containerd.sock", CONTAINERD, NONE, CREATED, FAILS),
    ROLLBACK_RUN("/run/k3s/rollback", INSTALLER, NONE, CREATED, FAILS),
    CNI("/var/lib/cni", CONTAINERD, NONE, CREATED, FAILS),
    CNI_RESULTS("/var/lib/cni/results", CONTAINERD, NONE, CREATED, FAILS),
    KUBELET_ROOT("/var/lib/kubelet", KUBELET, NONE, CREATED, FAILS),
    DEVICE_PLUGINS("/var/lib/kubelet/device-plugins", KUBELET, NONE, CREATED, FAILS),
    PLUGINS("/var/lib/kubelet/plugins", KUBELET, NONE, CREATED, FAILS),
    PLUGIN_REGISTRY("/var/lib/kubelet/plugins_registry", KUBELET, NONE, CREATED, FAILS),
    PODS("/var/lib/kubelet/pods", KUBELET, NONE, CREATED, FAILS),
    ROOT_LINK("/var/lib/kubelet/root-dir", KUBELET, NONE, CREATED, FAILS),
    CREDENTIAL_PROVIDERS("/var/lib/rancher/credentialprovider/bin", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    CREDENTIAL_PROVIDER_CONFIG(
            "/var/lib/rancher/credentialprovider/config.yaml", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    CONTAINER_LOGS("/var/log/containers", KUBELET, NONE, CREATED, FAILS),
    POD_LOGS("/var/log/pods", KUBELET, NONE, LOST, FAILS),

    DATA_DIRECTORY("", NODE, NONE, LOST, FAILS),
    LOCK("lock", NODE, NONE, CREATED, FAILS),
    RELEASES("data", INSTALLER, NONE, CREATED, FAILS),
    CNI_PLUGINS("data/cni", KUBELET, NONE, CREATED, FAILS),
    ROLLBACK("rollback", INSTALLER, OWN_FORMAT, CREATED, CONTINUES),
    REPLACED_EARLY("replaced-early", NODE, CHECKSUM, LOST, CONTINUES),
    REPLACED_INDEX("replaced-index", NODE, CHECKSUM, CREATED, CONTINUES),
    REPLICATED_VOLUMES("replicated", VOLUMES, OWN_FORMAT, FETCHED, FAILS),
    LOCAL_VOLUMES("storage", VOLUMES, NONE, LOST, FAILS),

    AGENT("agent", NODE, NONE, CREATED, FAILS),
    AGENT_BACKUP("agent/backup", VOLUMES, NONE, LOST, FAILS),
    AGENT_CLIENT_CA("agent/client-ca.crt", NODE, COPY, FETCHED, FAILS),
    KUBELET_CLIENT_CERTIFICATE("agent/client-kubelet.crt", NODE, OWN_FORMAT, CREATED, FAILS),
    CONTAINERD_ROOT("agent/containerd", CONTAINERD, NONE, CREATED, FAILS),
    CONTAINERD_LOG("agent/containerd/containerd.log", CONTAINERD, NONE, LOST, CONTINUES),
    CONTAINERD_DATABASE("agent/containerd/io.containerd.metadata.v1.bolt", CONTAINERD, NONE, CREATED, FAILS),
    BUNDLED_RUNTIME("agent/etc/bundled-runtime", KUBELET, NONE, CREATED, CONTINUES),
    CNI_CONFIG("agent/etc/cni/net.d", KUBELET, NONE, CREATED, FAILS),
    REGISTRY_HOSTS("agent/etc/containerd/certs.d", KUBELET, NONE, CREATED, FAILS),
    CONTAINERD_CONFIG("agent/etc/containerd/config.toml", KUBELET, NONE, CREATED, FAILS),
    CRICTL_CONFIG("agent/etc/crictl.yaml", KUBELET, NONE, CREATED, FAILS),
    DATA_MOUNT("agent/etc/data-mount", NODE, CHECKSUM, CREATED, CONTINUES),
    EXTERNAL_RUNTIME("agent/etc/external-runtime", KUBELET, NONE, CREATED, FAILS),
    HOST("agent/etc/host", NODE, CHECKSUM, CREATED, CONTINUES),
    JOIN_SETTINGS("agent/etc/join-settings", NODE, CHECKSUM, CREATED, CONTINUES),
    SERVER_LIST("agent/etc/k3s-agent-load-balancer.json", NODE, NONE, FETCHED, CONTINUES),
    CLUSTER_SETTINGS("agent/etc/k3s-cluster-settings.json", NODE, COPY, RESTORED, CONTINUES),
    KUBELET_CONFIGS("agent/etc/kubelet.conf.d", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    NODE_INTERFACES("agent/etc/node-interfaces", NODE, CHECKSUM, CREATED, CONTINUES),
    NODE_NAME("agent/etc/node-name", NODE, CHECKSUM, CREATED, CONTINUES),
    RESOLV_CONF("agent/etc/resolv.conf", NODE, NONE, CREATED, CONTINUES),
    IMAGE_PLAN("agent/image-plan.json", KUBELET, NONE, CREATED, CONTINUES),
    IMAGE_PULLS("agent/image-pulls", KUBELET, NONE, LOST, FAILS),
    IMAGES("agent/images", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    IS_COPY("agent/is-copy", NODE, NONE, NORMAL, CONTINUES),
    IS_REVOKED("agent/is-revoked", NODE, NONE, NORMAL, CONTINUES),
    KUBELET_KUBECONFIG("agent/kubelet.kubeconfig", NODE, NONE, CREATED, FAILS),
    STATIC_PODS("agent/pod-manifests", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    AGENT_SERVER_CA("agent/server-ca.crt", NODE, COPY, FETCHED, FAILS),
    KUBELET_SERVING_CERTIFICATE("agent/serving-kubelet.crt", NODE, OWN_FORMAT, CREATED, FAILS),
    DOWNLOADS("agent/upgrade", INSTALLER, OWN_FORMAT, CREATED, FAILS),
    VOLUME_HOLDS("agent/volume-holds.json", KUBELET, NONE, NORMAL, CONTINUES),
    WIREGUARD_KEY("agent/wireguard.key", KUBELET, NONE, CREATED, FAILS),

    SERVER("server", CONTROL_PLANE, NONE, LOST, FAILS),
    ACCEPT_OLDER_DATA("server/accept-older-data", DATASTORE, NONE, NORMAL, CONTINUES),
    AGENT_TOKEN("server/agent-token", CONTROL_PLANE, NONE, CREATED, FAILS),
    STAGED_CAS("server/authorities-next.json", CONTROL_PLANE, COPY, FETCHED, FAILS),
    BACKUP("server/backup", CONTROL_PLANE, OWN_FORMAT, LOST, FAILS),
    KNOWN_SERVERS("server/cluster", DATASTORE, NONE, CREATED, CONTINUES),
    ENCRYPTION("server/cred", CONTROL_PLANE, OWN_FORMAT, FETCHED, FAILS),
    DB("server/db", DATASTORE, OWN_FORMAT, REJOINS_OR_STOPS, FAILS),
    ETCD("server/db/etcd", DATASTORE, OWN_FORMAT, REJOINS_OR_STOPS, CONTINUES),
    ETCD_VOTED("server/db/etcd/has-voted", DATASTORE, NONE, CREATED, FAILS),
    ETCD_MEMBER("server/db/etcd/member", DATASTORE, OWN_FORMAT, REJOINS_OR_STOPS, CONTINUES),
    RAFT_LOG("server/db/etcd/member/wal", DATASTORE, OWN_FORMAT, REJOINS_OR_STOPS, CONTINUES),
    ETCD_SELF_RESTORED("server/db/etcd/self-restored", DATASTORE, NONE, NORMAL, CONTINUES),
    REPLACED_CLUSTER("server/db/replaced-cluster", DATASTORE, NONE, NORMAL, CONTINUES),
    DISK_RESERVE("server/db/reserve", DATASTORE, NONE, CREATED, CONTINUES),
    RESET_FLAG("server/db/reset-flag", DATASTORE, NONE, NORMAL, FAILS),
    RESTORE_TEST("server/db/restore-test", DATASTORE, NONE, CREATED, FAILS),
    SERVER_STATE("server/db/server", DATASTORE, NONE, CREATED, FAILS),
    SERVER_CLUSTER_ID("server/db/server/cluster-id", DATASTORE, OWN_FORMAT, RESTORED, CONTINUES),
    DATASTORE_MARKER("server/db/server/datastore", DATASTORE, NONE, CREATED, FAILS),
    ETCD_ENDPOINTS("server/db/server/etcd-endpoints", DATASTORE, CHECKSUM, FETCHED, CONTINUES),
    NEWEST_CHANGE("server/db/server/newest-change", DATASTORE, NONE, CREATED, CONTINUES),
    SNAPSHOT_COPIES("server/db/snapshot-copies", DATASTORE, OWN_FORMAT, FETCHED, FAILS),
    SNAPSHOT_GRACE("server/db/snapshot-grace", DATASTORE, CHECKSUM, CREATED, CONTINUES),
    SNAPSHOT_HISTORY("server/db/snapshot-history.json", DATASTORE, NONE, LOST, CONTINUES),
    SNAPSHOTS("server/db/snapshots", DATASTORE, OWN_FORMAT, LOST, FAILS),
    SQLITE("server/db/state.db", DATASTORE, OWN_FORMAT, REJOINS_OR_STOPS, CONTINUES),
    STORAGE_VERSION("server/db/version", DATASTORE, NONE, CREATED, CONTINUES),
    DEFERRED_FLAGS("server/deferred-flags", CONTROL_PLANE, NONE, CREATED, CONTINUES),
    DEPARTURE("server/departure", DATASTORE, CHECKSUM, NORMAL, CONTINUES),
    ENCRYPTION_PROVIDER_PATH("server/encryption-provider-path", CONTROL_PLANE, NONE, CREATED, FAILS),
    FORMATION("server/formation", CONTROL_PLANE, COPY, RESTORED, FAILS),
    FORMER_TOKENS("server/former-tokens", CONTROL_PLANE, COPY, RESTORED, FAILS),
    HEALTH_HISTORY("server/health-history", CONTROL_PLANE, CHECKSUM, LOST, CONTINUES),
    KNOWN_DAMAGE("server/known-damage", DATASTORE, NONE, NORMAL, CONTINUES),
    MANIFESTS("server/manifests", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    NEW_CLUSTER("server/new-cluster", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    NODE_TOKEN("server/node-token", CONTROL_PLANE, NONE, CREATED, FAILS),
    NOTIFICATION_STATE("server/notification-state", CONTROL_PLANE, CHECKSUM, LOST, CONTINUES),
    REVOKED_NODES("server/revoked-nodes", CONTROL_PLANE, COPY, FETCHED, CONTINUES),
    SERVED("server/served", DATASTORE, NONE, CREATED, CONTINUES),
    SITE_SETTINGS("server/site-settings", CONTROL_PLANE, COPY, RESTORED, FAILS),
    STATIC_FILES("server/static", ADMINISTRATOR, NONE, NORMAL, NOT_WRITTEN),
    TLS("server/tls", CONTROL_PLANE, OWN_FORMAT, RESTORED, FAILS),
    TLS_BACKUP("server/tls.backup", CONTROL_PLANE, CHECKSUM, CREATED, CONTINUES),
    ADMIN_CERTIFICATE("server/tls/client-admin.crt", CONTROL_PLANE, OWN_FORMAT, CREATED, FAILS),
    CLIENT_CA("server/tls/client-ca.crt", CONTROL_PLANE, OWN_FORMAT, RESTORED, FAILS),
    SERVER_CA("server/tls/server-ca.crt", CONTROL_PLANE, OWN_FORMAT, RESTORED, FAILS),
    API_CERTIFICATE("server/tls/serving-kube-apiserver.crt", CONTROL_PLANE, OWN_FORMAT, CREATED, FAILS),
    TOKEN("server/token", CONTROL_PLANE, COPY, RESTORED, FAILS);

    /** The component that writes a file. */
    public enum Owner {
        ADMINISTRATOR,
        CONTROL_PLANE,
        INSTALLER,
        NODE,
        KUBELET,
        CONTAINERD,
        VOLUMES,
        DATASTORE
    }

    /** The way in which damage to a file is detected. */
    public enum Protection {
        NONE,
        /** A damaged file counts as missing. */
        CHECKSUM,
        /** A checksummed copy, {@code NAME.backup}, replaces a damaged file. */
        COPY,
        /** The owner has its own checksums, signatures or copies. */
        OWN_FORMAT
    }

    /** The consequence of a missing file. */
    public enum WhenMissing {
        NORMAL,
        CREATED,
        RESTORED,
        FETCHED,
        LOST,
        REJOINS_OR_STOPS
    }

    /** The consequence of a write that fails. */
    public enum WhenFull {
        NOT_WRITTEN,
        CONTINUES,
        FAILS
    }

    public static final String DEFAULT_DATA_DIRECTORY = "/var/lib/rancher/k3s";

    private final String path;
    private final Owner owner;
    private final Protection protection;
    private final WhenMissing whenMissing;
    private final WhenFull whenFull;

    NodeFile(String path, Owner owner, Protection protection, WhenMissing whenMissing, WhenFull whenFull) {
        this.path = path;
        this.owner = owner;
        this.protection = protection;
        this.whenMissing = whenMissing;
        this.whenFull = whenFull;
    }

    /** Returns the path on a node with the default data directory. */
    public Path path() {
        return in(Path.of(DEFAULT_DATA_DIRECTORY));
    }

    public Path in(Path dataDirectory) {
        return dataDirectory.resolve(path);
    }

    public Path inServer(Path serverDirectory) {
        return serverDirectory.resolve(below(SERVER));
    }

    public Path inAgent(Path agentDirectory) {
        return agentDirectory.resolve(below(AGENT));
    }

    private String below(NodeFile directory) {
        if (!path.startsWith(directory.path + "/")) {
            throw new IllegalArgumentException(path + " is not in " + directory.path);
        }
        return path.substring(directory.path.length() + 1);
    }

    public Owner owner() {
        return owner;
    }

    public Protection protection() {
        return protection;
    }

    public WhenMissing whenMissing() {
        return whenMissing;
    }

    public WhenFull whenFull() {
        return whenFull;
    }
}
