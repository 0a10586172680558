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
            "Start the other servers, or repair the network between them. If they are lost, see docs/operating/recovery.md#permanent-quorum-loss.",
            new Doctor("service", "k3s status")),
    DATASTORE_UNAVAILABLE(
            "DatastoreUnavailable",
            CRITICAL,
            CLUSTER,
            "Check the datastore and the server's connection to it.",
            new Doctor("service", "k3s status")),
    DATASTORE_FULL(
            "DatastoreFull",
            CRITICAL,
            CLUSTER,
            "Delete objects, or raise the datastore's quota.",
            new Doctor("service", "k3s status")),
    DATASTORE_CORRUPT(
            "DatastoreCorrupt",
            CRITICAL,
            CLUSTER,
            "Follow \"Corrupt etcd member\" in docs/operating/recovery.md.",
            new Doctor("service", "k3s status")),
    DATASTORE_NEAR_QUOTA(
            "DatastoreNearQuota",
            WARNING,
            CLUSTER,
            "Delete objects, or raise the datastore's quota.",
            new Doctor("disk", "k3s status")),
    SPLIT_BRAIN(
            "SplitBrain",
            CRITICAL,
            NODE,
            "Stop the servers of the cluster that you do not keep, and rejoin them; see docs/operating/recovery.md#rejoining-a-server.",
            new Doctor("service", "k3s status")),
    SERVER_UNREACHABLE(
            "ServerUnreachable",
            WARNING,
            NODE,
            "Check the host's power and network, and its k3s service.",
            new Doctor("nodes", "systemctl status k3s")),
    SERVER_UNHEALTHY(
            "ServerUnhealthy",
            WARNING,
            NODE,
            "Correct the cause; the server's log has the details.",
            Doctor.log("service", "-n 50")),
    SERVER_DISCONNECTED(
            "ServerDisconnected",
            WARNING,
            NODE,
            "Check the server's connection to the datastore; embedded etcd needs TCP port 2380.",
            Doctor.log("nodes", "-n 50")),
    REPLICA_LAGGING(
            "ReplicaLagging",
            WARNING,
            NODE,
            "Check the disk and the network of that server.",
            Doctor.log("members", "-n 50")),
    EVEN_SERVER_COUNT(
            "EvenServerCount",
            ADVICE,
            CLUSTER,
            "Add a server or a witness; see docs/operating/high-availability.md.",
            new Doctor("server-count", "k3s status")),
    SERVER_SETTINGS_DIFFER(
            "ServerSettingsDiffer",
            WARNING,
            CLUSTER,
            "Give the flag the same value on all servers, and restart one server at a time.",
            new Doctor("flags", "k3s doctor")),
    TASK_BROKEN(
            "TaskBroken",
            WARNING,
            REPORTED,
            "Read the node's log, and restart its service if the task does not recover; pods keep running.",
            Doctor.log("tasks", "| grep -A 30 'a background task' | tail -n 100")),
    CHECK_INCOMPLETE(
            "CheckIncomplete",
            WARNING,
            CLUSTER,
            "Read the server's log. The cluster may have problems that are not shown.",
            Doctor.log("service", "-n 50")),
    NODES_UNKNOWN(
            "NodesUnknown",
            WARNING,
            CLUSTER,
            "Read the server's log, and check its CPU load and memory.",
            Doctor.log("nodes", "-n 50")),
    NODE_NOT_READY(
            "NodeNotReady",
            WARNING,
            NODE,
            "Correct the reported cause. Without one, check the host's power and network, and run `k3s doctor` on it.",
            new Doctor("nodes", "k3s doctor")),
    NODE_CORDONED(
            "NodeCordoned",
            ADVICE,
            NODE,
            "When its maintenance is finished, run `kubectl uncordon NODE`.",
            new Doctor("workloads", "kubectl get nodes")),
    WORKLOADS_UNKNOWN(
            "WorkloadsUnknown",
            WARNING,
            CLUSTER,
            "Read the server's log, and check its CPU load and memory.",
            Doctor.log("workloads", "-n 50")),
    WORKLOAD_UNAVAILABLE(
            "WorkloadUnavailable",
            CRITICAL,
            TENANT,
            "If the pod's node is down, start it. Otherwise, read the pod's events and logs; `k3s doctor` prints the commands.",
            new Doctor("workloads", "kubectl get deployments,statefulsets,daemonsets -A")),
    SERVICE_WITHOUT_ENDPOINTS(
            "ServiceWithoutEndpoints",
            CRITICAL,
            TENANT,
            "Compare the Service's selector with the pods' labels, scale its workload up, or delete the Service.",
            new Doctor("workloads", "kubectl get services,endpointslices -A -o wide")),
    SERVICE_WITHOUT_ADDRESS(
            "ServiceWithoutAddress",
            WARNING,
            TENANT,
            "The Service's events have the reason, such as a port that is in use. Without a load balancer, use the type NodePort.",
            new Doctor("workloads", "kubectl get events -A --field-selector involvedObject.kind=Service")),
    HELM_CHART_FAILED(
            "HelmChartFailed",
            WARNING,
            TENANT,
            "Read Helm's error with `kubectl logs -n NAMESPACE job/NAME`, and correct the HelmChart.",
            new Doctor("workloads", "kubectl get pods -A -l helmcharts.helm.cattle.io/chart")),
    PODS_AWAIT_QUORUM(
            "PodsAwaitQuorum",
            WARNING,
            TENANT,
            "Start the other servers. The pods start when the quorum returns.",
            new Doctor("workloads", "k3s status")),
    DNS_UNAVAILABLE(
            "DnsUnavailable",
            CRITICAL,
            NODE,
            "Run `ss -lnptu sport = :253` on the node, and stop or reconfigure the program that uses the port.",
            new Doctor("workloads", "ss -lnptu sport = :253")),
    INGRESS_ROLLOUT_STALLED(
            "IngressRolloutStalled",
            WARNING,
            CLUSTER,
            "Check the events and logs of the Traefik pods in kube-system. If the HelmChartConfig traefik has changed, correct or revert it.",
            new Doctor("workloads", "kubectl -n kube-system describe pods -l app.kubernetes.io/name=traefik")),
    INGRESS_VALUES_REJECTED(
            "IngressValuesRejected",
            WARNING,
            CLUSTER,
            "Correct the HelmChartConfig traefik in kube-system.",
            new Doctor("workloads", "kubectl describe helmchartconfig -n kube-system traefik")),
    MANIFEST_FAILED(
            "ManifestFailed",
            WARNING,
            REPORTED,
            "The server's log and the events of the file's Addon have the reason. Correct the file, or move it out of the directory.",
            new Doctor("workloads", "kubectl describe addon -n kube-system")),
    POD_NETWORK_SETUP_FAILED(
            "PodNetworkSetupFailed",
            WARNING,
            REPORTED,
            "New pods probably get no network either. Run `k3s check-config` on that node.",
            new Doctor("pod-network", "k3s check-config")),
    NETWORK_RANGE_CONFLICT(
            "NetworkRangeConflict",
            WARNING,
            REPORTED,
            "Undo a change of the flag, or change the host's network. To use other ranges, see docs/reference/network.md#address-ranges.",
            new Doctor("pod-network", "ip address")),
    POD_SERVICES_UNREACHABLE(
            "PodServicesUnreachable",
            CRITICAL,
            REPORTED,
            "The host's firewall probably rejects forwarded packets. Accept those from and to the pod CIDR; see docs/reference/network.md#firewalls.",
            new Doctor("pod-network", "iptables -S; nft list ruleset")),
    POD_DNS_UNREACHABLE(
            "PodDnsUnreachable",
            CRITICAL,
            REPORTED,
            "The host's firewall probably rejects the queries. Accept input to port 53 from the pod CIDR; see docs/reference/network.md#firewalls.",
            new Doctor("pod-network", "iptables -S; nft list ruleset")),
    POD_API_UNREACHABLE(
            "PodApiUnreachable",
            CRITICAL,
            REPORTED,
            "A firewall probably rejects the connections. On the servers, accept TCP port 6443 from the nodes and the pod CIDR.",
            new Doctor("pod-network", "iptables -S; nft list ruleset")),
    POD_NODES_UNREACHABLE(
            "PodNodesUnreachable",
            CRITICAL,
            REPORTED,
            "A firewall probably drops the overlay's packets. Open UDP port 8472 (VXLAN) or 51820 (WireGuard) between the nodes. If one has a VPN client, run `k3s doctor` there.",
            new Doctor("pod-network", "iptables -S; nft list ruleset")),
    POD_MTU_EXCEEDED(
            "PodMtuExceeded",
            WARNING,
            REPORTED,
            "A link between the nodes has a smaller MTU. Give all nodes the MTU that `k3s doctor` measures, then restart the service and the pods.",
            new Doctor("pod-network", "ip link")),
    SERVICE_RULES_OUTDATED(
            "ServiceRulesOutdated",
            WARNING,
            REPORTED,
            "Run `k3s check-config` on that node, and read its log.",
            new Doctor("pod-network", "k3s check-config")),
    NETWORK_NOT_TESTED(
            "NetworkNotTested",
            ADVICE,
            SHARED,
            "Monitor the pod network with the tools of its CNI plugin.",
            new Doctor("pod-network", "k3s status")),
    CNI_CONFIGURATION_FOREIGN(
            "CniConfigurationForeign",
            ADVICE,
            SHARED,
            "A plugin that writes to the API, such as Multus, starts no pod without a quorum; see docs/operating/high-availability.md.",
            new Doctor("pod-network", "ls /var/lib/rancher/k3s/agent/etc/cni/net.d")),
    UPSTREAM_DNS_FAILING(
            "UpstreamDnsFailing",
            ADVICE,
            SHARED,
            "Check the site's uplink, and the name servers in the host's /etc/resolv.conf.",
            new Doctor("pod-network", "cat /etc/resolv.conf")),
    DNS_CONFIGURATION_UNSUPPORTED(
            "DnsConfigurationUnsupported",
            WARNING,
            SHARED,
            "Correct the ConfigMap coredns-custom, or run the real CoreDNS with the setting coredns-pods.",
            new Doctor("pod-network", "k3s site set coredns-pods=true")),
    VULNERABLE_IMAGE(
            "VulnerableImage",
            ADVICE,
            SHARED,
            "Give the node access to a registry, or import the image of the Deployment traefik, and restart the pods.",
            new Doctor("workloads", "kubectl -n kube-system rollout restart deployment/traefik")),
    VIRTUAL_IP_UNREACHABLE(
            "VirtualIpUnreachable",
            CRITICAL,
            SHARED,
            "Check the firewall of the server that holds the address, and that the servers share a network segment.",
            new Doctor("pod-network", "k3s status")),
    VIRTUAL_IP_CONFLICT(
            "VirtualIpConflict",
            CRITICAL,
            SHARED,
            "Remove the address from that host, or exclude it from DHCP and proxy ARP. A reinstalled server may have started a second cluster.",
            new Doctor("pod-network", "ip neighbour")),
    DISK_SPACE_LOW(
            "DiskSpaceLow",
            WARNING,
            REPORTED,
            "Run `du -xh -d 2 | sort -h` in that directory to find what uses the space. `k3s crictl rmi --prune` removes unused images.",
            new Doctor("disk", "du -xh -d 2 /var/lib/rancher/k3s | sort -h | tail")),
    DISK_NOT_MOUNTED(
            "DiskNotMounted",
            WARNING,
            REPORTED,
            "Mount the disk on that node. Nothing is written to the directory until then.",
            new Doctor("disk", "mount -a")),
    INODES_LOW(
            "InodesLow",
            WARNING,
            REPORTED,
            "Run `du -x --inodes -d 2 | sort -n` in that directory to find the many small files. `k3s crictl rmi --prune` removes unused images.",
            new Doctor("disk", "du -x --inodes -d 2 /var/lib/rancher/k3s | sort -n | tail")),
    MEMORY_LOW(
            "MemoryLow",
            WARNING,
            REPORTED,
            "Stop or limit the largest processes. The kernel kills processes when memory runs out.",
            new Doctor("memory", "ps -eo pid,rss,comm --sort=-rss | head")),
    SERVER_MEMORY_PRESSURE(
            "ServerMemoryPressure",
            CRITICAL,
            REPORTED,
            "Delete objects of these resources, or add memory; see docs/operating/limits.md.",
            new Doctor("memory", "kubectl get events --field-selector reason=ServerMemoryPressure")),
    SERVICE_CRASHING(
            "ServiceCrashing",
            WARNING,
            REPORTED,
            "Read the node's log before each start. After an OutOfMemoryError, raise the heap limit or add memory.",
            // Only the lines of systemd name the signal that ended a process.
            new Doctor("service", "journalctl -u k3s -u k3s-agent -n 200")),
    FSYNC_SLOW(
            "FsyncSlow",
            ADVICE,
            REPORTED,
            "Stop other heavy writers, or move the datastore to an SSD. A slow disk can cause leader elections.",
            new Doctor("fsync", "k3s doctor")),
    CLOCK_SKEW(
            "ClockSkew",
            ADVICE,
            REPORTED,
            "Synchronize all hosts with the same NTP server; a site without internet access needs its own.",
            new Doctor("clock", "timedatectl set-ntp true")),
    PODS_STARTING(
            "PodsStarting",
            WARNING,
            REPORTED,
            "Wait a minute. A workload that does not return is then reported with its cause.",
            new Doctor("service", "kubectl get pods -A -o wide")),
    NODE_ADDRESS_MISSING(
            "NodeAddressMissing",
            CRITICAL,
            REPORTED,
            "Check that host's cable and the DHCP server. If the node has --node-ip and the host has another address, correct or remove the flag.",
            new Doctor("service", "ip address")),
    HOST_UNCONFIRMED(
            "HostUnconfirmed",
            WARNING,
            REPORTED,
            "See docs/operating/install.md#disk-images.",
            new Doctor("service", "k3s status")),
    RUNTIME_OUTDATED(
            "RuntimeOutdated",
            ADVICE,
            REPORTED,
            "Set --prefer-bundled-bin on that node, and restart its service. Its containers keep running.",
            new Doctor("service", "k3s check-config")),
    HOST_REQUIREMENT_MISSING(
            "HostRequirementMissing",
            WARNING,
            REPORTED,
            "Run `k3s check-config` on that node, and follow its advice.",
            new Doctor("service", "k3s check-config")),
    SETTINGS_UNSUPPORTED(
            "SettingsUnsupported",
            WARNING,
            NODE,
            "Run `k3s check-config` on that node, then correct, remove or acknowledge the settings.",
            new Doctor("settings", "k3s check-config")),
    CONFIGURATION_KEY_UNKNOWN(
            "ConfigurationKeyUnknown",
            WARNING,
            REPORTED,
            "Correct or remove the key, then restart the node's service.",
            new Doctor("settings", "k3s check-config")),
    RESTART_PENDING(
            "RestartPending",
            ADVICE,
            REPORTED,
            "First correct what this problem or `k3s check-config` names on that node, then restart its service; pods keep running.",
            new Doctor("settings", "k3s check-config")),
    SETTING_NOT_APPLIED(
            "SettingNotApplied",
            ADVICE,
            REPORTED,
            "Restore the previous value, or see docs/operating/configuration.md#changing-a-setting.",
            new Doctor("settings", "k3s check-config")),
    NODE_ROLLED_BACK(
            "NodeRolledBack",
            WARNING,
            REPORTED,
            "Read the node's log for the cause. Repeat the change when it is corrected, or acknowledge this problem.",
            Doctor.log("settings", "-n 200")),
    UPGRADE_FAILED(
            "UpgradeFailed",
            WARNING,
            CLUSTER,
            "Correct the cause and try again, wait for the next release, or acknowledge this problem.",
            new Doctor("settings", "k3s upgrade --status")),
    RELEASE_UNSUPPORTED(
            "ReleaseUnsupported",
            WARNING,
            NODE,
            "Upgrade that node one release at a time, or delete its Node.",
            new Doctor("settings", "kubectl get nodes")),
    UPGRADE_RUNNING(
            "UpgradeRunning", ADVICE, CLUSTER, "Wait until it ends.", new Doctor("settings", "k3s upgrade --status")),
    UPGRADE_POSTPONED(
            "UpgradePostponed",
            ADVICE,
            CLUSTER,
            "Correct the cause. The site tries again every 15 minutes of its upgrade window.",
            new Doctor("settings", "k3s upgrade --dry-run")),
    NOTIFICATIONS_UNDELIVERED(
            "NotificationsUndelivered",
            ADVICE,
            NODE,
            "Check the uplink, the proxy variables and the receiver's URL.",
            new Doctor("tasks", "k3s notify test")),
    SNAPSHOT_OVERDUE(
            "SnapshotOverdue",
            WARNING,
            CLUSTER,
            "Run `k3s etcd-snapshot save` on that server to see the error.",
            new Doctor("snapshot", "k3s etcd-snapshot save")),
    SNAPSHOT_UPLOAD_OVERDUE(
            "SnapshotUploadOverdue",
            WARNING,
            CLUSTER,
            "Check the S3 endpoint and credentials; the server's log has the error.",
            Doctor.log("snapshot", "-n 50")),
    RESTORE_TEST_FAILED(
            "RestoreTestFailed",
            WARNING,
            CLUSTER,
            "Check the server's disk, and save a new snapshot with `k3s etcd-snapshot save`.",
            new Doctor("snapshot", "k3s etcd-snapshot save")),
    BACKUP_FAILED(
            "BackupFailed",
            WARNING,
            TENANT,
            "Correct the cause. The servers retry; `k3s backup save` tries at once.",
            new Doctor("backups", "k3s backup save")),
    BACKUP_OVERDUE(
            "BackupOverdue",
            WARNING,
            TENANT,
            "Run `k3s backup save` on a server to see the error.",
            new Doctor("backups", "k3s backup save")),
    BACKUP_TEST_FAILED(
            "BackupTestFailed",
            WARNING,
            TENANT,
            "Check the target's disk, then run `k3s backup save` and `k3s backup verify`.",
            new Doctor("backups", "k3s backup verify")),
    VOLUME_BACKUP_MISSING(
            "VolumeBackupMissing",
            ADVICE,
            TENANT,
            "Set backup-target on all servers; see docs/operating/backups.md. If a claim needs no backup, annotate it with kvorum.io/backup=false.",
            new Doctor("backups", "kubectl get pvc -A")),
    BACKUP_SECOND_WRITER(
            "BackupSecondWriter",
            WARNING,
            CLUSTER,
            "Stop the copy that is not the site. Then run `k3s backup prune --other-writers` on the site, which deletes the copy's backups.",
            new Doctor("backups", "k3s backup list")),
    TOKEN_COPY_OUTDATED(
            "TokenCopyOutdated",
            WARNING,
            CLUSTER,
            "Store server/token away from the site, and run `k3s backup confirm-token` with that copy in K3S_TOKEN.",
            new Doctor("backups", "k3s backup confirm-token")),
    RESTORE_DRILL(
            "RestoreDrill",
            ADVICE,
            CLUSTER,
            "Uninstall it after the test. To make it the site, restore again without --drill.",
            new Doctor("backups", "k3s status")),
    VOLUME_NOT_SAVED(
            "VolumeNotSaved",
            ADVICE,
            TENANT,
            "Annotate a static local volume with kvorum.io/backup=true. Save other kinds with their own tools, and annotate the claim with kvorum.io/backup=false.",
            new Doctor("backups", "k3s kubectl get pv")),
    VOLUME_DATA_LOST(
            "VolumeDataLost",
            WARNING,
            TENANT,
            "Restore that copy with `k3s backup restore NAME --claim CLAIM --replace`, or run `k3s backup confirm-loss CLAIM` if the change is intended.",
            new Doctor("backups", "k3s backup list")),
    DELETED_VOLUME_KEPT(
            "DeletedVolumeKept",
            ADVICE,
            TENANT,
            "Restore it with `k3s backup restore --claim CLAIM`, or run `k3s backup confirm-loss CLAIM` if the deletion is intended.",
            new Doctor("backups", "k3s backup list")),
    VOLUME_DIRECTORY_LEFT(
            "VolumeDirectoryLeft",
            WARNING,
            TENANT,
            "Copy what the application needs, and then delete the directory.",
            new Doctor("backups", "k3s kubectl get pv")),
    VOLUME_NODE_REPLACED(
            "VolumeNodeReplaced",
            WARNING,
            TENANT,
            "Restore the volumes with the command in the message, or delete their claims. The old host's disk still has the newest data.",
            new Doctor("backups", "k3s backup list")),
    VOLUME_RESTORE_PENDING(
            "VolumeRestorePending",
            WARNING,
            TENANT,
            "Start the node and connect the target, or run `k3s backup restore --cancel`.",
            new Doctor("backups", "k3s backup list")),
    VOLUME_UNAVAILABLE(
            "VolumeUnavailable",
            CRITICAL,
            TENANT,
            "Start the nodes of both copies. If one is lost, see `k3s volume promote --help`.",
            new Doctor("volumes", "k3s volume list")),
    VOLUME_DEGRADED(
            "VolumeDegraded",
            WARNING,
            TENANT,
            "Start or add a node for the second copy, and follow it with `k3s volume list`.",
            new Doctor("volumes", "k3s volume list")),
    VOLUME_COPIES_DIFFERED(
            "VolumeCopiesDiffered",
            WARNING,
            TENANT,
            "Check the application's data and both disks, then run `k3s volume verify`.",
            new Doctor("volumes", "k3s volume list")),
    VOLUME_MODULE_MISSING(
            "VolumeModuleMissing",
            WARNING,
            TENANT,
            "Install the kernel metapackage that includes drbd; see docs/operating/replicated-volumes.md.",
            new Doctor("volumes", "k3s volume list")),
    VOLUME_COPY_ORPHANED(
            "VolumeCopyOrphaned",
            WARNING,
            TENANT,
            "Recover or delete it; see docs/operating/replicated-volumes.md.",
            new Doctor("volumes", "k3s volume list")),
    CERTIFICATE_EXPIRING(
            "CertificateExpiring",
            WARNING,
            CLUSTER,
            "Renew it; see docs/operating/certificates.md.",
            new Doctor("certificate", "k3s certificate check"));

    private final String id;
    private final Severity severity;
    private final ProblemScope scope;
    private final String action;
    private final Doctor doctor;

    /** The place of a problem in the output of {@code k3s doctor}. */
    private record Doctor(String check, String command) {
        /** Omits the lines of systemd, which lists the process of each running pod at every start and stop. */
        static Doctor log(String check, String selection) {
            return new Doctor(check, "journalctl -t k3s " + selection);
        }
    }

    ProblemKind(String id, Severity severity, ProblemScope scope, String action, Doctor doctor) {
        this.id = id;
        this.severity = severity;
        this.scope = scope;
        this.action = action;
        this.doctor = doctor;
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
        return doctor.check();
    }

    /** Returns the shell command that {@code k3s doctor} suggests. */
    public String command() {
        return doctor.command();
    }

    /** Returns a problem of this kind; see {@link HealthProblem} for the parameters. */
    public HealthProblem of(String object, String message) {
        return new HealthProblem(id, object, severity, message, action);
    }
}
