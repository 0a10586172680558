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
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of {@link HealthProblem}, each with a {@link Remedy}. Scripts and alert routes match their IDs, so an ID must
 * not change.
 */
public enum ProblemKind {
    QUORUM_LOST("QuorumLost", CRITICAL, CLUSTER),
    DATASTORE_UNAVAILABLE("DatastoreUnavailable", CRITICAL, CLUSTER),
    DATASTORE_FULL("DatastoreFull", CRITICAL, CLUSTER),
    DATASTORE_CORRUPT("DatastoreCorrupt", CRITICAL, CLUSTER),
    DATASTORE_NEAR_QUOTA("DatastoreNearQuota", WARNING, CLUSTER),
    SPLIT_BRAIN("SplitBrain", CRITICAL, NODE),
    SERVER_UNREACHABLE("ServerUnreachable", WARNING, NODE),
    SERVER_UNHEALTHY("ServerUnhealthy", WARNING, NODE),
    SERVER_DISCONNECTED("ServerDisconnected", WARNING, NODE),
    REPLICA_LAGGING("ReplicaLagging", WARNING, NODE),
    EVEN_SERVER_COUNT("EvenServerCount", ADVICE, CLUSTER),
    SERVER_SETTINGS_DIFFER("ServerSettingsDiffer", WARNING, CLUSTER),
    TASK_BROKEN("TaskBroken", WARNING, REPORTED),
    CHECK_INCOMPLETE("CheckIncomplete", WARNING, CLUSTER),
    NODES_UNKNOWN("NodesUnknown", WARNING, CLUSTER),
    NODE_NOT_READY("NodeNotReady", WARNING, NODE),
    NODE_CORDONED("NodeCordoned", ADVICE, NODE),
    WORKLOADS_UNKNOWN("WorkloadsUnknown", WARNING, CLUSTER),
    WORKLOAD_UNAVAILABLE("WorkloadUnavailable", CRITICAL, TENANT),
    WORKLOAD_AT_RISK("WorkloadAtRisk", ADVICE, TENANT),
    CLAIM_TERMINATING("ClaimTerminating", CRITICAL, TENANT),
    CLAIM_LOST("ClaimLost", WARNING, TENANT),
    CLAIM_RECREATED("ClaimRecreated", WARNING, TENANT),
    SERVICE_WITHOUT_ENDPOINTS("ServiceWithoutEndpoints", CRITICAL, TENANT),
    SERVICE_WITHOUT_ADDRESS("ServiceWithoutAddress", WARNING, TENANT),
    API_SERVICE_UNAVAILABLE("ApiServiceUnavailable", ADVICE, TENANT),
    NAMESPACE_TERMINATING("NamespaceTerminating", WARNING, TENANT),
    HELM_CHART_FAILED("HelmChartFailed", WARNING, TENANT),
    PODS_AWAIT_QUORUM("PodsAwaitQuorum", WARNING, TENANT),
    DNS_UNAVAILABLE("DnsUnavailable", CRITICAL, NODE),
    INGRESS_ROLLOUT_STALLED("IngressRolloutStalled", WARNING, CLUSTER),
    INGRESS_VALUES_REJECTED("IngressValuesRejected", WARNING, CLUSTER),
    MANIFEST_FAILED("ManifestFailed", WARNING, REPORTED),
    MANIFEST_INCOMPLETE("ManifestIncomplete", WARNING, REPORTED),
    POD_NETWORK_SETUP_FAILED("PodNetworkSetupFailed", WARNING, REPORTED),
    NETWORK_RANGE_CONFLICT("NetworkRangeConflict", WARNING, REPORTED),
    POD_SERVICES_UNREACHABLE("PodServicesUnreachable", CRITICAL, REPORTED),
    POD_DNS_UNREACHABLE("PodDnsUnreachable", CRITICAL, REPORTED),
    POD_API_UNREACHABLE("PodApiUnreachable", CRITICAL, REPORTED),
    POD_NODES_UNREACHABLE("PodNodesUnreachable", CRITICAL, REPORTED),
    POD_MTU_EXCEEDED("PodMtuExceeded", WARNING, REPORTED),
    SERVICE_RULES_OUTDATED("ServiceRulesOutdated", WARNING, REPORTED),
    NETWORK_NOT_TESTED("NetworkNotTested", ADVICE, SHARED),
    CNI_CONFIGURATION_FOREIGN("CniConfigurationForeign", ADVICE, SHARED),
    UPSTREAM_DNS_FAILING("UpstreamDnsFailing", ADVICE, SHARED),
    DNS_CONFIGURATION_UNSUPPORTED("DnsConfigurationUnsupported", WARNING, SHARED),
    VULNERABLE_IMAGE("VulnerableImage", ADVICE, SHARED),
    VIRTUAL_IP_UNREACHABLE("VirtualIpUnreachable", CRITICAL, SHARED),
    VIRTUAL_IP_CONFLICT("VirtualIpConflict", CRITICAL, SHARED),
    DISK_SPACE_LOW("DiskSpaceLow", WARNING, REPORTED),
    DATASTORE_DISK_FULL("DatastoreDiskFull", CRITICAL, REPORTED),
    VOLUME_FILLS_DISK("VolumeFillsDisk", WARNING, REPORTED),
    NODE_PRESSURE("NodePressure", ADVICE, REPORTED),
    POD_STOPPED("PodStopped", ADVICE, REPORTED),
    POD_NOISY("PodNoisy", ADVICE, REPORTED),
    DELETED_DATA_KEPT("DeletedDataKept", ADVICE, REPORTED),
    DELETED_DATA_ERASED("DeletedDataErased", ADVICE, REPORTED),
    DISK_NOT_MOUNTED("DiskNotMounted", WARNING, REPORTED),
    INODES_LOW("InodesLow", WARNING, REPORTED),
    MEMORY_LOW("MemoryLow", WARNING, REPORTED),
    SERVER_MEMORY_PRESSURE("ServerMemoryPressure", CRITICAL, REPORTED),
    SERVICE_CRASHING("ServiceCrashing", WARNING, REPORTED),
    FSYNC_SLOW("FsyncSlow", ADVICE, REPORTED),
    CLOCK_SKEW("ClockSkew", ADVICE, REPORTED),
    PODS_STARTING("PodsStarting", WARNING, REPORTED),
    NODE_ADDRESS_MISSING("NodeAddressMissing", CRITICAL, REPORTED),
    HOST_UNCONFIRMED("HostUnconfirmed", WARNING, REPORTED),
    RUNTIME_OUTDATED("RuntimeOutdated", ADVICE, REPORTED),
    HOST_REQUIREMENT_MISSING("HostRequirementMissing", WARNING, REPORTED),
    SETTINGS_UNSUPPORTED("SettingsUnsupported", WARNING, NODE),
    CONFIGURATION_KEY_UNKNOWN("ConfigurationKeyUnknown", WARNING, REPORTED),
    RESTART_PENDING("RestartPending", ADVICE, REPORTED),
    SETTING_NOT_APPLIED("SettingNotApplied", ADVICE, REPORTED),
    NODE_ROLLED_BACK("NodeRolledBack", WARNING, REPORTED),
    UPGRADE_FAILED("UpgradeFailed", WARNING, CLUSTER),
    RELEASE_UNSUPPORTED("ReleaseUnsupported", WARNING, NODE),
    UPGRADE_RUNNING("UpgradeRunning", ADVICE, CLUSTER),
    UPGRADE_POSTPONED("UpgradePostponed", ADVICE, CLUSTER),
    NOTIFICATIONS_UNDELIVERED("NotificationsUndelivered", ADVICE, NODE),
    SNAPSHOT_OVERDUE("SnapshotOverdue", WARNING, CLUSTER),
    SNAPSHOT_UPLOAD_OVERDUE("SnapshotUploadOverdue", WARNING, CLUSTER),
    RESTORE_TEST_FAILED("RestoreTestFailed", WARNING, CLUSTER),
    BACKUP_FAILED("BackupFailed", WARNING, TENANT),
    BACKUP_OVERDUE("BackupOverdue", WARNING, TENANT),
    BACKUP_TEST_FAILED("BackupTestFailed", WARNING, TENANT),
    VOLUME_BACKUP_MISSING("VolumeBackupMissing", ADVICE, TENANT),
    BACKUP_SECOND_WRITER("BackupSecondWriter", WARNING, CLUSTER),
    BACKUP_TARGET_SHARED("BackupTargetShared", WARNING, CLUSTER),
    SITE_NOT_RESTORED("SiteNotRestored", CRITICAL, CLUSTER),
    TOKEN_COPY_MISSING("TokenCopyMissing", WARNING, CLUSTER),
    TOKEN_COPY_OUTDATED("TokenCopyOutdated", WARNING, CLUSTER),
    RESTORE_DRILL("RestoreDrill", ADVICE, CLUSTER),
    VOLUME_NOT_SAVED("VolumeNotSaved", ADVICE, TENANT),
    VOLUME_DATA_LOST("VolumeDataLost", WARNING, TENANT),
    DELETED_VOLUME_KEPT("DeletedVolumeKept", ADVICE, TENANT),
    VOLUME_DIRECTORY_LEFT("VolumeDirectoryLeft", WARNING, TENANT),
    VOLUME_NODE_REPLACED("VolumeNodeReplaced", WARNING, TENANT),
    VOLUME_RESTORE_PENDING("VolumeRestorePending", WARNING, TENANT),
    VOLUME_UNAVAILABLE("VolumeUnavailable", CRITICAL, TENANT),
    VOLUME_DEGRADED("VolumeDegraded", WARNING, TENANT),
    VOLUME_COPIES_DIFFERED("VolumeCopiesDiffered", WARNING, TENANT),
    VOLUME_MODULE_MISSING("VolumeModuleMissing", WARNING, TENANT),
    VOLUME_MODULE_UNTESTED("VolumeModuleUntested", WARNING, TENANT),
    VOLUME_COPY_ORPHANED("VolumeCopyOrphaned", WARNING, TENANT),
    CERTIFICATE_EXPIRING("CertificateExpiring", WARNING, CLUSTER);

    private final String id;
    private final Severity severity;
    private final ProblemScope scope;

    ProblemKind(String id, Severity severity, ProblemScope scope) {
        this.id = id;
        this.severity = severity;
        this.scope = scope;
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

    /** Returns true if a message may contain the names of workloads or claims. */
    public boolean namesTenants() {
        return scope == TENANT
                || List.of(DELETED_DATA_KEPT, DELETED_DATA_ERASED, VOLUME_FILLS_DISK, POD_STOPPED, POD_NOISY)
                        .contains(this);
    }

    /** Returns true if one server rejects writes, which the others may accept. */
    public boolean isRefusalOfServer() {
        return this == DATASTORE_DISK_FULL || this == SERVER_MEMORY_PRESSURE;
    }

    /** Returns the name of the check under which {@code k3s doctor} shows it. */
    public String check() {
        return Remedy.of(this).check();
    }

    /** Returns the shell command that {@code k3s doctor} suggests. */
    public String command() {
        return Remedy.of(this).command();
    }

    /** Returns a problem of this kind; see {@link HealthProblem} for the parameters. */
    public HealthProblem of(String object, String message) {
        return new HealthProblem(id, object, severity, message, Remedy.of(this).action());
    }
}
