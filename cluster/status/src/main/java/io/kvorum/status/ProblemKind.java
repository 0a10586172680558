package io.kvorum.status;

import static io.kvorum.status.HealthProblem.Severity.CRITICAL;
import static io.kvorum.status.HealthProblem.Severity.WARNING;

import io.kvorum.status.HealthProblem.Severity;
import java.util.stream.Stream;

/** The kinds of {@link HealthProblem}. Scripts and alert routes match their IDs, so an ID must not change. */
public enum ProblemKind {
    QUORUM_LOST("QuorumLost", CRITICAL, "Start the other servers, or repair the network between the servers."),
    DATASTORE_UNAVAILABLE("DatastoreUnavailable", CRITICAL, "Check the datastore and the server's connection to it."),
    DATASTORE_FULL("DatastoreFull", CRITICAL, "Delete objects, or raise the datastore's quota."),
    DATASTORE_CORRUPT("DatastoreCorrupt", CRITICAL, "Follow \"Corrupt etcd member\" in docs/operating/recovery.md."),
    DATASTORE_NEAR_QUOTA("DatastoreNearQuota", WARNING, "Delete objects, or raise the datastore's quota."),
    SERVER_UNREACHABLE("ServerUnreachable", WARNING, "Check the host's power and network, and its k3s service."),
    SERVER_UNHEALTHY("ServerUnhealthy", WARNING, "Run `k3s doctor` on that server."),
    SERVER_DISCONNECTED("ServerDisconnected", WARNING, "Run `k3s doctor` on that server."),
    REPLICA_LAGGING("ReplicaLagging", WARNING, "Check the disk and the network of that server with `k3s doctor`."),
    TASK_BROKEN(
            "TaskBroken", WARNING, "Read the server's log, and restart its k3s service if the task does not recover."),
    NODES_UNKNOWN("NodesUnknown", WARNING, "Run `k3s doctor` on that server."),
    NODE_NOT_READY("NodeNotReady", WARNING, "Check the host's power and network, then run `k3s doctor` on it."),
    WORKLOADS_UNKNOWN("WorkloadsUnknown", WARNING, "Run `k3s doctor` on that server."),
    WORKLOAD_UNAVAILABLE("WorkloadUnavailable", CRITICAL, "Run `k3s doctor` on a server for the recovery steps."),
    PODS_AWAIT_QUORUM("PodsAwaitQuorum", WARNING, "Start the other servers. The pods start when the quorum returns."),
    DNS_UNAVAILABLE(
            "DnsUnavailable",
            CRITICAL,
            "Run `ss -lnptu sport = :253` on the node, and stop or reconfigure the program that uses the port."),
    INGRESS_ROLLOUT_STALLED(
            "IngressRolloutStalled", WARNING, "Check the events and logs of the Traefik pods in kube-system."),
    INGRESS_VALUES_REJECTED("IngressValuesRejected", WARNING, "Correct the HelmChartConfig traefik in kube-system."),
    SETTINGS_UNSUPPORTED(
            "SettingsUnsupported",
            WARNING,
            "Run `k3s check-config` on that node, then correct, remove or acknowledge the settings."),
    SNAPSHOT_OVERDUE("SnapshotOverdue", WARNING, "Run `k3s etcd-snapshot save` on that server to see the error."),
    SNAPSHOT_UPLOAD_OVERDUE(
            "SnapshotUploadOverdue", WARNING, "Check the S3 endpoint and credentials; the server's log has the error."),
    RESTORE_TEST_FAILED(
            "RestoreTestFailed",
            WARNING,
            "Check the server's disk, and save a new snapshot with `k3s etcd-snapshot save`."),
    BACKUP_FAILED("BackupFailed", WARNING, "Correct the cause. The servers retry; `k3s backup save` tries at once."),
    BACKUP_OVERDUE("BackupOverdue", WARNING, "Run `k3s backup save` on a server to see the error."),
    BACKUP_TEST_FAILED(
            "BackupTestFailed",
            WARNING,
            "Check the target's disk, then run `k3s backup save` and `k3s backup verify`."),
    VOLUME_RESTORE_PENDING(
            "VolumeRestorePending",
            WARNING,
            "Start the node and connect the target, or run `k3s backup restore --cancel`."),
    VOLUME_UNAVAILABLE(
            "VolumeUnavailable",
            CRITICAL,
            "Start the nodes of both copies. If one is lost, see `k3s volume promote --help`."),
    VOLUME_DEGRADED(
            "VolumeDegraded",
            WARNING,
            "Start or add a node for the second copy, and follow it with `k3s volume list`."),
    VOLUME_COPIES_DIFFERED(
            "VolumeCopiesDiffered",
            WARNING,
            "Check the application's data and both disks, then run `k3s volume verify`."),
    VOLUME_COPY_ORPHANED(
            "VolumeCopyOrphaned", WARNING, "Recover or delete it; see docs/operating/replicated-volumes.md."),
    CERTIFICATE_EXPIRING("CertificateExpiring", WARNING, "Run `k3s doctor` on that server for the renewal steps."),
    /** A problem from a server of an earlier release, which reports only the message. */
    UNCLASSIFIED("Unclassified", WARNING, "Run `k3s doctor` on a server.");

    private final String id;
    private final Severity severity;
    private final String action;

    ProblemKind(String id, Severity severity, String action) {
        this.id = id;
        this.severity = severity;
        this.action = action;
    }

    public String id() {
        return id;
    }

    /** Returns true for the problems of replicated volumes, whose messages name claims. */
    public static boolean isOfVolume(HealthProblem problem) {
        return Stream.of(VOLUME_UNAVAILABLE, VOLUME_DEGRADED, VOLUME_COPIES_DIFFERED, VOLUME_COPY_ORPHANED)
                .anyMatch(problem::is);
    }

    /** Returns a problem of this kind; see {@link HealthProblem} for the parameters. */
    public HealthProblem of(String object, String message) {
        return new HealthProblem(id, object, severity, message, action);
    }
}
