# Prometheus alert rules for Kvorum. They expect the jobs of prometheus.yaml, or jobs whose names end in "apiserver" and "etcd".
# Each runbook_url is relative to the root of Kvorum's repository.
groups:
  - name: kvorum-problems
    rules:
      # Each problem of k3s status. The other groups add what a server cannot report about itself, and earlier warnings.
      - alert: KvorumProblem
        expr: max by (cluster, kind, object, severity) (kvorum_problem{job=~".*apiserver", severity!="advice"})
        for: 1m
        annotations:
          summary: The cluster has the problem {{ $labels.kind }} {{ $labels.object }}; k3s status shows its cause and remedy.
          runbook_url: docs/reference/status.md#problems

  - name: kvorum-availability
    rules:
      - record: cluster:kvorum_voters:count
        expr: count by (cluster) (up{job=~".*etcd"} unless etcd_server_is_learner == 1)

      # The voters that have a leader, minus a majority. It is negative without a quorum.
      - record: cluster:kvorum_tolerated_failures:count
        expr: |
          (
            sum by (cluster) (etcd_server_has_leader{job=~".*etcd"} unless etcd_server_is_learner == 1)
            or 0 * cluster:kvorum_voters:count
          )
          - (floor(cluster:kvorum_voters:count / 2) + 1)

      - alert: KvorumNoQuorum
        expr: count by (cluster) (up{job=~".*etcd"}) unless on (cluster) etcd_server_has_leader{job=~".*etcd"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No reachable server has a leader, so writes fail.
          runbook_url: docs/operating/high-availability.md#failure-scenarios

      - alert: KvorumServerWithoutLeader
        expr: etcd_server_has_leader{job=~".*etcd"} == 0 and on (cluster) etcd_server_has_leader{job=~".*etcd"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has no leader, although other servers have one. Check TCP port 2380.
          runbook_url: docs/operating/troubleshooting.md#datastore

      - alert: KvorumNoFailureTolerance
        expr: cluster:kvorum_tolerated_failures:count == 0 and cluster:kvorum_voters:count > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster loses its quorum if one more server fails.
          runbook_url: docs/operating/high-availability.md#failure-scenarios

      - alert: KvorumServerDown
        expr: up{job=~".*apiserver"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape server {{ $labels.instance }}.
          runbook_url: docs/operating/troubleshooting.md#first-checks

      - alert: KvorumNodeUnreachable
        expr: count by (cluster, node) (kvorum_node_answers == 0)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} does not respond to {{ $value }} of the other nodes.
          runbook_url: docs/operating/high-availability.md#application-failover

      # A server has this metric in two jobs: the API server's and the kubelet's.
      - alert: KvorumBackgroundTaskBroken
        expr: max by (cluster, instance, task) (kvorum_background_tasks{state=~"failed|hung"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Background task {{ $labels.task }} on {{ $labels.instance }} has failed or hangs.
          runbook_url: docs/operating/monitoring.md#background-tasks

      - alert: KvorumWebhookDown
        expr: |
          sum by (cluster, name) (
            increase(apiserver_admission_webhook_rejection_count{job=~".*apiserver", error_type="calling_webhook_error"}[10m])
          ) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Writes are rejected because calls to admission webhook {{ $labels.name }} fail.
          runbook_url: docs/operating/recovery.md#an-admission-webhook-blocks-writes

      - alert: KvorumWebhookIgnored
        expr: sum by (cluster, name) (increase(apiserver_admission_webhook_fail_open_count{job=~".*apiserver"}[10m])) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Writes are admitted without admission webhook {{ $labels.name }} because calls to it fail.
          runbook_url: docs/operating/recovery.md#an-admission-webhook-blocks-writes

  - name: kvorum-capacity
    rules:
      - record: instance:kvorum_datastore_quota_usage:ratio
        expr: etcd_mvcc_db_total_size_in_bytes{job=~".*etcd"} / (etcd_server_quota_backend_bytes > 0)

      - alert: KvorumDatastoreNearQuota
        expr: instance:kvorum_datastore_quota_usage:ratio > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The datastore of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota.
          runbook_url: docs/operating/limits.md#datastore-quota

      - alert: KvorumDatastoreAlmostFull
        expr: instance:kvorum_datastore_quota_usage:ratio > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The datastore of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota, at which writes fail.
          runbook_url: docs/operating/troubleshooting.md#clearing-a-nospace-alarm

      # Only SQL datastores have this metric. It normally returns to 0 after each compaction.
      - alert: KvorumCompactionLagging
        expr: kvorum_datastore_compaction_lag_revisions{job=~".*apiserver"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The database of {{ $labels.instance }} still holds {{ $value }} compacted revisions.
          runbook_url: docs/operating/monitoring.md#compaction

      - alert: KvorumCompactionStalled
        expr: |
          etcd_debugging_mvcc_current_revision{job=~".*etcd"} - etcd_debugging_mvcc_compact_revision > 1000
          and changes(etcd_debugging_mvcc_compact_revision[15m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The datastore of {{ $labels.instance }} has not been compacted for 30 minutes.
          runbook_url: docs/operating/monitoring.md#compaction

      - alert: KvorumMemoryNearLimit
        expr: kvorum_memory_objects_bytes{job=~".*apiserver"} / kvorum_memory_objects_limit_bytes > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Objects use {{ $value | humanizePercentage }} of the memory that {{ $labels.instance }} allows for them.
          runbook_url: docs/operating/limits.md#heap-limit

      - alert: KvorumMemoryPressure
        expr: kvorum_memory_pressure{job=~".*apiserver"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} is near its heap limit and rejects writes that add data.
          runbook_url: docs/operating/limits.md#memory-pressure

  - name: kvorum-snapshots
    rules:
      # A timestamp is 0 before the first snapshot. The age then counts from the start of the server.
      - record: instance:kvorum_snapshot_age:seconds
        expr: |
          time() - (
            kvorum_etcd_snapshot_last_success_timestamp_seconds{job=~".*apiserver"} > 0
            or process_start_time_seconds{job=~".*apiserver"} and kvorum_etcd_snapshot_last_success_timestamp_seconds
          )

      - record: instance:kvorum_s3_snapshot_age:seconds
        expr: |
          time() - (
            kvorum_etcd_snapshot_last_upload_timestamp_seconds{job=~".*apiserver"} > 0
            or process_start_time_seconds{job=~".*apiserver"} and kvorum_etcd_snapshot_last_upload_timestamp_seconds
          )

      - alert: KvorumSnapshotTooOld
        expr: instance:kvorum_snapshot_age:seconds > 2 * kvorum_etcd_snapshot_interval_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has not saved a snapshot for {{ $value | humanizeDuration }}.
          runbook_url: docs/operating/snapshots.md#scheduled-snapshots

      - alert: KvorumS3SnapshotTooOld
        expr: instance:kvorum_s3_snapshot_age:seconds > 2 * kvorum_etcd_snapshot_interval_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has not uploaded a snapshot to S3 for {{ $value | humanizeDuration }}.
          runbook_url: docs/operating/snapshots.md#s3

      - alert: KvorumRestoreTestFailed
        expr: kvorum_etcd_snapshot_restore_test_result{job=~".*apiserver", result="failed"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The restore test of a snapshot on {{ $labels.instance }} failed.
          runbook_url: docs/operating/snapshots.md#restore-tests

  - name: kvorum-certificates
    rules:
      - alert: KvorumCertificateExpiresSoon
        expr: k3s_certificate_expiration_seconds{job=~".*apiserver"} < 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Certificate {{ $labels.subject }} on {{ $labels.instance }} expires within 30 days.
          runbook_url: docs/operating/certificates.md#checking-expiry

      - alert: KvorumCertificateExpiresThisWeek
        expr: k3s_certificate_expiration_seconds{job=~".*apiserver"} < 7 * 86400
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: Certificate {{ $labels.subject }} on {{ $labels.instance }} expires within 7 days, or has expired.
          runbook_url: docs/operating/certificates.md#checking-expiry
