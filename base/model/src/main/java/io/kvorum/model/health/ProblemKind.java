package io.kvorum.model.health;

import static io.kvorum.model.health.HealthProblem.Severity.ADVICE;
import static io.kvorum.model.health.HealthProblem.Severity.CRITICAL;
import static io.kvorum.model.health.HealthProblem.Severity.WARNING;
import static io.kvorum.model.health.ProblemScope.CLUSTER;
import static io.kvorum.model.health.ProblemScope.NODE;
import static io.kvorum.model.health.ProblemScope.REPORTED;
import static io.kvorum.model.health.ProblemScope.SHARED;
import static io.kvorum.model.health.ProblemScope.TENANT;

import io.kvorum.model.health.HealthProblem.Severity;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of {@link HealthProblem}. Scripts and alert routes match their IDs, so an ID must not change. */
public enum ProblemKind {
    QUORUM_LOST(
            "QuorumLost",
            CRITICAL,
            CLUSTER,
            "service",
            "Start the other servers, or repair the network between the servers.",
            "k3s status"),
    DATASTORE_UNAVAILABLE(
            "DatastoreUnavailable",
            CRITICAL,
            CLUSTER,
            "service",
            "Check the datastore and the server's connection to it.",
            "k3s status"),
    DATASTORE_FULL(
            "DatastoreFull",
            CRITICAL,
            CLUSTER,
            "service",
            "Delete objects, or raise the datastore's quota.",
            "k3s status"),
    DATASTORE_CORRUPT(
            "DatastoreCorrupt",
            CRITICAL,
            CLUSTER,
            "service",
            "Follow \"Corrupt etcd member\" in docs/operating/recovery.md.",
            "k3s status"),
    DATASTORE_NEAR_QUOTA(
            "DatastoreNearQuota",
            WARNING,
            CLUSTER,
            "disk",
            "Delete objects, or raise the datastore's quota.",
            "k3s status"),
    SERVER_UNREACHABLE(
            "ServerUnreachable",
            WARNING,
            NODE,
            "nodes",
            "Check the host's power and network, and its k3s service.",
            "systemctl status k3s"),
    SERVER_UNHEALTHY(
            "ServerUnhealthy",
            WARNING,
            NODE,
            "service",
            "Correct the cause; the server's log has the details.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    SERVER_DISCONNECTED(
            "ServerDisconnected",
            WARNING,
            NODE,
            "nodes",
            "Check the server's connection to the datastore; embedded etcd needs TCP port 2380.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    REPLICA_LAGGING(
            "ReplicaLagging",
            WARNING,
            NODE,
            "members",
            "Check the disk and the network of that server.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    EVEN_SERVER_COUNT(
            "EvenServerCount",
            ADVICE,
            CLUSTER,
            "server-count",
            "Add a server or a witness; see docs/operating/high-availability.md.",
            "k3s status"),
    SERVER_SETTINGS_DIFFER(
            "ServerSettingsDiffer",
            WARNING,
            CLUSTER,
            "flags",
            "Give the flag the same value on all servers, and restart one server at a time.",
            "k3s doctor"),
    TASK_BROKEN(
            "TaskBroken",
            WARNING,
            REPORTED,
            "tasks",
            "Read the node's log, and restart its service if the task does not recover; pods keep running.",
            "journalctl -u k3s -u k3s-agent | grep -A 30 'a background task' | tail -n 100"),
    CHECK_INCOMPLETE(
            "CheckIncomplete",
            WARNING,
            CLUSTER,
            "service",
            "Read the server's log. The cluster may have problems that are not shown.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    NODES_UNKNOWN(
            "NodesUnknown",
            WARNING,
            CLUSTER,
            "nodes",
            "Read the server's log, and check its CPU load and memory.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    NODE_NOT_READY(
            "NodeNotReady",
            WARNING,
            NODE,
            "nodes",
            "Check the host's power and network, then run `k3s doctor` on it.",
            "k3s doctor"),
    WORKLOADS_UNKNOWN(
            "WorkloadsUnknown",
            WARNING,
            CLUSTER,
            "workloads",
            "Read the server's log, and check its CPU load and memory.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    WORKLOAD_UNAVAILABLE(
            "WorkloadUnavailable",
            CRITICAL,
            TENANT,
            "workloads",
            "If the pod's node is down, start it. Otherwise, read the pod's events and logs; `k3s doctor` prints the commands.",
            "kubectl get deployments,statefulsets,daemonsets -A"),
    SERVICE_WITHOUT_ENDPOINTS(
            "ServiceWithoutEndpoints",
            CRITICAL,
            TENANT,
            "workloads",
            "Compare the Service's selector with the pods' labels, scale its workload up, or delete the Service.",
            "kubectl get services,endpointslices -A -o wide"),
    PODS_AWAIT_QUORUM(
            "PodsAwaitQuorum",
            WARNING,
            TENANT,
            "workloads",
            "Start the other servers. The pods start when the quorum returns.",
            "k3s status"),
    DNS_UNAVAILABLE(
            "DnsUnavailable",
            CRITICAL,
            NODE,
            "workloads",
            "Run `ss -lnptu sport = :253` on the node, and stop or reconfigure the program that uses the port.",
            "ss -lnptu sport = :253"),
    INGRESS_ROLLOUT_STALLED(
            "IngressRolloutStalled",
            WARNING,
            CLUSTER,
            "workloads",
            "Check the events and logs of the Traefik pods in kube-system. If the HelmChartConfig traefik has changed, correct or revert it.",
            "kubectl -n kube-system describe pods -l app.kubernetes.io/name=traefik"),
    INGRESS_VALUES_REJECTED(
            "IngressValuesRejected",
            WARNING,
            CLUSTER,
            "workloads",
            "Correct the HelmChartConfig traefik in kube-system.",
            "kubectl describe helmchartconfig -n kube-system traefik"),
    MANIFEST_FAILED(
            "ManifestFailed",
            WARNING,
            REPORTED,
            "workloads",
            "The server's log and the events of the file's Addon have the reason. Correct the file, or move it out of the directory.",
            "kubectl describe addon -n kube-system"),
    POD_NETWORK_SETUP_FAILED(
            "PodNetworkSetupFailed",
            WARNING,
            REPORTED,
            "pod-network",
            "New pods probably get no network either. Run `k3s check-config` on that node.",
            "k3s check-config"),
    POD_SERVICES_UNREACHABLE(
            "PodServicesUnreachable",
            CRITICAL,
            REPORTED,
            "pod-network",
            "The host's firewall probably rejects forwarded packets. Accept those from and to the pod CIDR; see docs/reference/network.md#firewalls.",
            "iptables -S; nft list ruleset"),
    POD_DNS_UNREACHABLE(
            "PodDnsUnreachable",
            CRITICAL,
            REPORTED,
            "pod-network",
            "The host's firewall probably rejects the queries. Accept input to port 53 from the pod CIDR; see docs/reference/network.md#firewalls.",
            "iptables -S; nft list ruleset"),
    POD_API_UNREACHABLE(
            "PodApiUnreachable",
            CRITICAL,
            REPORTED,
            "pod-network",
            "A firewall probably rejects the connections. On the servers, accept TCP port 6443 from the nodes and the pod CIDR.",
            "iptables -S; nft list ruleset"),
    POD_NODES_UNREACHABLE(
            "PodNodesUnreachable",
            CRITICAL,
            REPORTED,
            "pod-network",
            "A firewall probably drops the overlay's packets. Open UDP port 8472 (VXLAN) or 51820 (WireGuard) between the nodes.",
            "iptables -S; nft list ruleset"),
    POD_MTU_EXCEEDED(
            "PodMtuExceeded",
            WARNING,
            REPORTED,
            "pod-network",
            "A link between the nodes has a smaller MTU. Give all nodes the MTU that `k3s doctor` measures, then restart the service and the pods.",
            "ip link"),
    SERVICE_RULES_OUTDATED(
            "ServiceRulesOutdated",
            WARNING,
            REPORTED,
            "pod-network",
            "Run `k3s check-config` on that node, and read its log.",
            "k3s check-config"),
    NETWORK_NOT_TESTED(
            "NetworkNotTested",
            ADVICE,
            SHARED,
            "pod-network",
            "Monitor the pod network with the tools of its CNI plugin.",
            "k3s status"),
    CNI_CONFIGURATION_FOREIGN(
            "CniConfigurationForeign",
            ADVICE,
            SHARED,
            "pod-network",
            "A plugin that writes to the API, such as Multus, starts no pod without a quorum; see docs/operating/high-availability.md.",
            "ls /var/lib/rancher/k3s/agent/etc/cni/net.d"),
    UPSTREAM_DNS_FAILING(
            "UpstreamDnsFailing",
            ADVICE,
            SHARED,
            "pod-network",
            "Check the site's uplink, and the name servers in the host's /etc/resolv.conf.",
            "cat /etc/resolv.conf"),
    DNS_CONFIGURATION_UNSUPPORTED(
            "DnsConfigurationUnsupported",
            WARNING,
            SHARED,
            "pod-network",
            "Correct the ConfigMap coredns-custom, or run the real CoreDNS with the setting coredns-pods.",
            "k3s site set coredns-pods=true"),
    VULNERABLE_IMAGE(
            "VulnerableImage",
            ADVICE,
            SHARED,
            "workloads",
            "Give the node access to a registry, or import the image of the Deployment traefik, and restart the pods.",
            "kubectl -n kube-system rollout restart deployment/traefik"),
    VIRTUAL_IP_UNREACHABLE(
            "VirtualIpUnreachable",
            CRITICAL,
            SHARED,
            "pod-network",
            "Check the firewall of the server that holds the address, and that the servers share a network segment.",
            "k3s status"),
    VIRTUAL_IP_CONFLICT(
            "VirtualIpConflict",
            CRITICAL,
            SHARED,
            "pod-network",
            "Remove the address from that host, or exclude it from DHCP and proxy ARP. A reinstalled server may have started a second cluster.",
            "ip neighbour"),
    DISK_SPACE_LOW(
            "DiskSpaceLow",
            WARNING,
            REPORTED,
            "disk",
            "Run `du -xh -d 2 | sort -h` in that directory to find what uses the space. `k3s crictl rmi --prune` removes unused images.",
            "du -xh -d 2 /var/lib/rancher/k3s | sort -h | tail"),
    INODES_LOW(
            "InodesLow",
            WARNING,
            REPORTED,
            "disk",
            "Run `du -x --inodes -d 2 | sort -n` in that directory to find the many small files. `k3s crictl rmi --prune` removes unused images.",
            "du -x --inodes -d 2 /var/lib/rancher/k3s | sort -n | tail"),
    MEMORY_LOW(
            "MemoryLow",
            WARNING,
            REPORTED,
            "memory",
            "Stop or limit the largest processes. The kernel kills processes when memory runs out.",
            "ps -eo pid,rss,comm --sort=-rss | head"),
    FSYNC_SLOW(
            "FsyncSlow",
            ADVICE,
            REPORTED,
            "fsync",
            "Stop other heavy writers, or move the datastore to an SSD. A slow disk can cause leader elections.",
            "k3s doctor"),
    CLOCK_SKEW(
            "ClockSkew",
            ADVICE,
            REPORTED,
            "clock",
            "Synchronize all hosts with the same NTP server; a site without internet access needs its own.",
            "timedatectl set-ntp true"),
    PODS_STARTING(
            "PodsStarting",
            WARNING,
            REPORTED,
            "service",
            "Wait a minute. A workload that does not return is then reported with its cause.",
            "kubectl get pods -A -o wide"),
    NODE_ADDRESS_MISSING(
            "NodeAddressMissing",
            CRITICAL,
            REPORTED,
            "service",
            "Check that host's cable and the DHCP server. If the node has --node-ip and the host has another address, correct or remove the flag.",
            "ip address"),
    HOST_UNCONFIRMED(
            "HostUnconfirmed",
            WARNING,
            REPORTED,
            "service",
            "See docs/operating/install.md#disk-images.",
            "k3s status"),
    RUNTIME_OUTDATED(
            "RuntimeOutdated",
            ADVICE,
            REPORTED,
            "service",
            "Set --prefer-bundled-bin on that node, and restart its service. Its containers keep running.",
            "k3s check-config"),
    HOST_REQUIREMENT_MISSING(
            "HostRequirementMissing",
            WARNING,
            REPORTED,
            "service",
            "Run `k3s check-config` on that node, and follow its advice.",
            "k3s check-config"),
    SETTINGS_UNSUPPORTED(
            "SettingsUnsupported",
            WARNING,
            NODE,
            "settings",
            "Run `k3s check-config` on that node, then correct, remove or acknowledge the settings.",
            "k3s check-config"),
    CONFIGURATION_KEY_UNKNOWN(
            "ConfigurationKeyUnknown",
            WARNING,
            REPORTED,
            "settings",
            "Correct or remove the key, then restart the node's service.",
            "k3s check-config"),
    RESTART_PENDING(
            "RestartPending",
            ADVICE,
            REPORTED,
            "settings",
            "First correct what this problem or `k3s check-config` names on that node, then restart its service; pods keep running.",
            "k3s check-config"),
    NODE_ROLLED_BACK(
            "NodeRolledBack",
            WARNING,
            REPORTED,
            "settings",
            "Read the node's log for the cause. Repeat the change when it is corrected, or acknowledge this problem.",
            "journalctl -u k3s -u k3s-agent -n 200"),
    UPGRADE_FAILED(
            "UpgradeFailed",
            WARNING,
            CLUSTER,
            "settings",
            "Correct the cause and try again, wait for the next release, or acknowledge this problem.",
            "k3s upgrade --status"),
    UPGRADE_RUNNING("UpgradeRunning", ADVICE, CLUSTER, "settings", "Wait until it ends.", "k3s upgrade --status"),
    UPGRADE_POSTPONED(
            "UpgradePostponed",
            ADVICE,
            CLUSTER,
            "settings",
            "Correct the cause. The site tries again every 15 minutes of its upgrade window.",
            "k3s upgrade --dry-run"),
    NOTIFICATIONS_UNDELIVERED(
            "NotificationsUndelivered",
            ADVICE,
            NODE,
            "tasks",
            "Check the uplink, the proxy variables and the receiver's URL.",
            "k3s notify test"),
    SNAPSHOT_OVERDUE(
            "SnapshotOverdue",
            WARNING,
            CLUSTER,
            "snapshot",
            "Run `k3s etcd-snapshot save` on that server to see the error.",
            "k3s etcd-snapshot save"),
    SNAPSHOT_UPLOAD_OVERDUE(
            "SnapshotUploadOverdue",
            WARNING,
            CLUSTER,
            "snapshot",
            "Check the S3 endpoint and credentials; the server's log has the error.",
            "journalctl -u k3s -u k3s-agent -n 50"),
    RESTORE_TEST_FAILED(
            "RestoreTestFailed",
            WARNING,
            CLUSTER,
            "snapshot",
            "Check the server's disk, and save a new snapshot with `k3s etcd-snapshot save`.",
            "k3s etcd-snapshot save"),
    BACKUP_FAILED(
            "BackupFailed",
            WARNING,
            TENANT,
            "backups",
            "Correct the cause. The servers retry; `k3s backup save` tries at once.",
            "k3s backup save"),
    BACKUP_OVERDUE(
            "BackupOverdue",
            WARNING,
            TENANT,
            "backups",
            "Run `k3s backup save` on a server to see the error.",
            "k3s backup save"),
    BACKUP_TEST_FAILED(
            "BackupTestFailed",
            WARNING,
            TENANT,
            "backups",
            "Check the target's disk, then run `k3s backup save` and `k3s backup verify`.",
            "k3s backup verify"),
    VOLUME_BACKUP_MISSING(
            "VolumeBackupMissing",
            ADVICE,
            TENANT,
            "backups",
            "Set backup-target on all servers; see docs/operating/backups.md. If a claim needs no backup, annotate it with kvorum.io/backup=false.",
            "k3s backup save"),
    BACKUP_SECOND_WRITER(
            "BackupSecondWriter",
            WARNING,
            CLUSTER,
            "backups",
            "Stop the copy that is not the site. Then run `k3s backup prune --other-writers` on the site, which deletes the copy's backups.",
            "k3s backup list"),
    TOKEN_COPY_OUTDATED(
            "TokenCopyOutdated",
            WARNING,
            CLUSTER,
            "backups",
            "Store server/token away from the site, and run `k3s backup confirm-token` with that copy in K3S_TOKEN.",
            "k3s backup confirm-token"),
    RESTORE_DRILL(
            "RestoreDrill",
            ADVICE,
            CLUSTER,
            "backups",
            "Uninstall it after the test. To make it the site, restore again without --drill.",
            "k3s status"),
    VOLUME_NOT_SAVED(
            "VolumeNotSaved",
            ADVICE,
            TENANT,
            "backups",
            "Annotate a static local volume with kvorum.io/backup=true. Save other kinds with their own tools, and annotate the claim with kvorum.io/backup=false.",
            "k3s kubectl get pv"),
    VOLUME_DATA_LOST(
            "VolumeDataLost",
            WARNING,
            TENANT,
            "backups",
            "Restore that copy with `k3s backup restore NAME --claim CLAIM --replace`, or run `k3s backup confirm-loss CLAIM` if the change is intended.",
            "k3s backup list"),
    DELETED_VOLUME_KEPT(
            "DeletedVolumeKept",
            ADVICE,
            TENANT,
            "backups",
            "Restore it with `k3s backup restore --claim CLAIM`, or run `k3s backup confirm-loss CLAIM` if the deletion is intended.",
            "k3s backup list"),
    VOLUME_DIRECTORY_LEFT(
            "VolumeDirectoryLeft",
            WARNING,
            TENANT,
            "backups",
            "Copy what the application needs, and then delete the directory.",
            "k3s kubectl get pv"),
    VOLUME_NODE_REPLACED(
            "VolumeNodeReplaced",
            WARNING,
            TENANT,
            "backups",
            "Restore the volumes with the command in the message, or delete their claims. The old host's disk still has the newest data.",
            "k3s backup list"),
    VOLUME_RESTORE_PENDING(
            "VolumeRestorePending",
            WARNING,
            TENANT,
            "backups",
            "Start the node and connect the target, or run `k3s backup restore --cancel`.",
            "k3s backup list"),
    VOLUME_UNAVAILABLE(
            "VolumeUnavailable",
            CRITICAL,
            TENANT,
            "volumes",
            "Start the nodes of both copies. If one is lost, see `k3s volume promote --help`.",
            "k3s volume list"),
    VOLUME_DEGRADED(
            "VolumeDegraded",
            WARNING,
            TENANT,
            "volumes",
            "Start or add a node for the second copy, and follow it with `k3s volume list`.",
            "k3s volume list"),
    VOLUME_COPIES_DIFFERED(
            "VolumeCopiesDiffered",
            WARNING,
            TENANT,
            "volumes",
            "Check the application's data and both disks, then run `k3s volume verify`.",
            "k3s volume list"),
    VOLUME_MODULE_MISSING(
            "VolumeModuleMissing",
            WARNING,
            TENANT,
            "volumes",
            "Install the kernel metapackage that includes drbd; see docs/operating/replicated-volumes.md.",
            "k3s volume list"),
    VOLUME_COPY_ORPHANED(
            "VolumeCopyOrphaned",
            WARNING,
            TENANT,
            "volumes",
            "Recover or delete it; see docs/operating/replicated-volumes.md.",
            "k3s volume list"),
    CERTIFICATE_EXPIRING(
            "CertificateExpiring",
            WARNING,
            CLUSTER,
            "certificate",
            "Renew it; see docs/operating/certificates.md.",
            "k3s certificate check"),
    /** A problem from a server of an earlier release, which reports only the message. */
    UNCLASSIFIED("Unclassified", WARNING, CLUSTER, "service", "Run `k3s doctor` on a server.", "k3s status");

    private final String id;
    private final Severity severity;
    private final ProblemScope scope;
    private final String check;
    private final String action;
    private final String command;

    ProblemKind(String id, Severity severity, ProblemScope scope, String check, String action, String command) {
        this.id = id;
        this.severity = severity;
        this.scope = scope;
        this.check = check;
        this.action = action;
        this.command = command;
    }

    /** Returns empty for a kind of a later release. */
    public static Optional<ProblemKind> find(String id) {
        return Stream.of(values()).filter(kind -> kind.id.equals(id)).findFirst();
    }

    public String id() {
        return id;
    }

    /** Returns the usual severity. A check may raise advice to a warning. */
    public Severity severity() {
        return severity;
    }

    public ProblemScope scope() {
        return scope;
    }

    /** Returns the name of the check under which {@code k3s doctor} shows it. */
    public String check() {
        return check;
    }

    /** Returns the shell command that {@code k3s doctor} suggests. */
    public String command() {
        return command;
    }

    /** Returns a problem of this kind; see {@link HealthProblem} for the parameters. */
    public HealthProblem of(String object, String message) {
        return new HealthProblem(id, object, severity, message, action);
    }
}
