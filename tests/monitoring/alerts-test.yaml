# Unit tests of the alert rules, for `promtool test rules`. MonitoringFilesTest runs them. Series have one sample per minute.
rule_files: [../../dist/monitoring/alerts.yaml]

tests:
  - name: three servers fail one after the other
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 1x29 0x10}
      - {series: 'up{job="etcd", instance="b"}', values: 1x19 0x20}
      - {series: 'up{job="etcd", instance="c"}', values: 1x9 0x30}
      - {series: 'etcd_server_has_leader{job="etcd", instance="a"}', values: 1x19 0x9 stale}
      - {series: 'etcd_server_has_leader{job="etcd", instance="b"}', values: 1x19 stale}
      - {series: 'etcd_server_has_leader{job="etcd", instance="c"}', values: 1x9 stale}
    alert_rule_test:
      - {eval_time: 9m, alertname: KvorumNoFailureTolerance}
      - {eval_time: 14m, alertname: KvorumNoFailureTolerance}
      - eval_time: 15m
        alertname: KvorumNoFailureTolerance
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The cluster loses its quorum if one more server fails.
              runbook_url: docs/operating/high-availability.md#failure-scenarios
      - {eval_time: 20m, alertname: KvorumNoQuorum}
      - eval_time: 21m
        alertname: KvorumNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No reachable server has a leader, so writes fail.
              runbook_url: docs/operating/high-availability.md#failure-scenarios
      - {eval_time: 25m, alertname: KvorumNoFailureTolerance}
      - {eval_time: 25m, alertname: KvorumServerWithoutLeader}
      - eval_time: 39m
        alertname: KvorumNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No reachable server has a leader, so writes fail.
              runbook_url: docs/operating/high-availability.md#failure-scenarios

  - name: one of five servers has no leader
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 1x10}
      - {series: 'up{job="etcd", instance="b"}', values: 1x10}
      - {series: 'up{job="etcd", instance="c"}', values: 1x10}
      - {series: 'up{job="etcd", instance="d"}', values: 1x10}
      - {series: 'up{job="etcd", instance="e"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="a"}', values: 1 0x9}
      - {series: 'etcd_server_has_leader{job="etcd", instance="b"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="c"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="d"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="e"}', values: 1x10}
    alert_rule_test:
      - {eval_time: 2m, alertname: KvorumServerWithoutLeader}
      - eval_time: 3m
        alertname: KvorumServerWithoutLeader
        exp_alerts:
          - exp_labels: {job: etcd, instance: a, severity: warning}
            exp_annotations:
              summary: Server a has no leader, although other servers have one. Check TCP port 2380.
              runbook_url: docs/operating/troubleshooting.md#datastore
      - {eval_time: 10m, alertname: KvorumNoQuorum}
      - {eval_time: 10m, alertname: KvorumNoFailureTolerance}

  - name: a single voter with a learner is not expected to tolerate a failure
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 1x10}
      - {series: 'up{job="etcd", instance="b"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="a"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="b"}', values: 1x10}
      - {series: 'etcd_server_is_learner{job="etcd", instance="b"}', values: 1x9 0x6}
    alert_rule_test:
      - {eval_time: 9m, alertname: KvorumNoFailureTolerance}
      - {eval_time: 10m, alertname: KvorumNoQuorum}

  - name: the leader of another cluster does not count
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a", cluster="x"}', values: 1x5}
      - {series: 'etcd_server_has_leader{job="etcd", instance="a", cluster="x"}', values: 0x5}
      - {series: 'up{job="etcd", instance="b", cluster="y"}', values: 1x5}
      - {series: 'etcd_server_has_leader{job="etcd", instance="b", cluster="y"}', values: 1x5}
    alert_rule_test:
      - eval_time: 5m
        alertname: KvorumNoQuorum
        exp_alerts:
          - exp_labels: {cluster: x, severity: critical}
            exp_annotations:
              summary: No reachable server has a leader, so writes fail.
              runbook_url: docs/operating/high-availability.md#failure-scenarios
      - {eval_time: 5m, alertname: KvorumServerWithoutLeader}

  - name: a server with an external datastore is down
    interval: 1m
    input_series:
      - {series: 'up{job="kube-apiserver", instance="a"}', values: 1 0x9}
    alert_rule_test:
      - {eval_time: 5m, alertname: KvorumServerDown}
      - eval_time: 6m
        alertname: KvorumServerDown
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: Prometheus cannot scrape server a.
              runbook_url: docs/operating/troubleshooting.md#first-checks
      - {eval_time: 6m, alertname: KvorumNoQuorum}

  - name: a node does not respond
    interval: 1m
    input_series:
      - {series: 'kvorum_node_answers{instance="a", node="c"}', values: 1 0x5}
      - {series: 'kvorum_node_answers{instance="b", node="c"}', values: 1 0x5}
      - {series: 'kvorum_node_answers{instance="a", node="b"}', values: 1x6}
    alert_rule_test:
      - {eval_time: 2m, alertname: KvorumNodeUnreachable}
      - eval_time: 3m
        alertname: KvorumNodeUnreachable
        exp_alerts:
          - exp_labels: {node: c, severity: warning}
            exp_annotations:
              summary: Node c does not respond to 2 of the other nodes.
              runbook_url: docs/operating/high-availability.md#application-failover

  - name: webhooks fail, or deny requests
    interval: 1m
    input_series:
      - {series: 'apiserver_admission_webhook_rejection_count{job="kube-apiserver", instance="a", name="down", error_type="calling_webhook_error"}', values: 3x4 4x20}
      - {series: 'apiserver_admission_webhook_rejection_count{job="kube-apiserver", instance="a", name="strict", error_type="no_error"}', values: 1+1x25}
      - {series: 'apiserver_admission_webhook_fail_open_count{job="kube-apiserver", instance="a", name="optional"}', values: 3x4 4x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: KvorumWebhookDown}
      - {eval_time: 4m, alertname: KvorumWebhookIgnored}
      - eval_time: 7m
        alertname: KvorumWebhookDown
        exp_alerts:
          - exp_labels: {name: down, severity: critical}
            exp_annotations:
              summary: Writes are rejected because calls to admission webhook down fail.
              runbook_url: docs/operating/recovery.md#an-admission-webhook-blocks-writes
      - eval_time: 7m
        alertname: KvorumWebhookIgnored
        exp_alerts:
          - exp_labels: {name: optional, severity: warning}
            exp_annotations:
              summary: Writes are admitted without admission webhook optional because calls to it fail.
              runbook_url: docs/operating/recovery.md#an-admission-webhook-blocks-writes
      - {eval_time: 20m, alertname: KvorumWebhookDown}

  - name: one datastore fills its quota, and another has none
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="a"}', values: 79x14 85x14 96x5}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd", instance="a"}', values: 100x35}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="b"}', values: 500x35}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd", instance="b"}', values: 0x35}
    alert_rule_test:
      - {eval_time: 14m, alertname: KvorumDatastoreNearQuota}
      - eval_time: 25m
        alertname: KvorumDatastoreNearQuota
        exp_alerts:
          - exp_labels: {job: etcd, instance: a, severity: warning}
            exp_annotations:
              summary: The datastore of a uses 85% of its quota.
              runbook_url: docs/operating/limits.md#datastore-quota
      - {eval_time: 29m, alertname: KvorumDatastoreAlmostFull}
      - eval_time: 31m
        alertname: KvorumDatastoreAlmostFull
        exp_alerts:
          - exp_labels: {job: etcd, instance: a, severity: critical}
            exp_annotations:
              summary: The datastore of a uses 96% of its quota, at which writes fail.
              runbook_url: docs/operating/troubleshooting.md#clearing-a-nospace-alarm

  - name: one database does not delete compacted revisions
    interval: 1m
    input_series:
      - {series: 'kvorum_datastore_compaction_lag_revisions{job="kube-apiserver", instance="a"}', values: 700x35}
      - {series: 'kvorum_datastore_compaction_lag_revisions{job="kube-apiserver", instance="b"}', values: 700x14 0 700x20}
    alert_rule_test:
      - {eval_time: 29m, alertname: KvorumCompactionLagging}
      - eval_time: 30m
        alertname: KvorumCompactionLagging
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: The database of a still holds 700 compacted revisions.
              runbook_url: docs/operating/monitoring.md#compaction

  - name: compaction stops on one server, continues on another and is not needed on a third
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_current_revision{job="etcd", instance="a"}', values: 5000+500x40}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="etcd", instance="a"}', values: 0+500x5 2500x35}
      - {series: 'etcd_debugging_mvcc_current_revision{job="etcd", instance="b"}', values: 5000+500x40}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="etcd", instance="b"}', values: 0+500x40}
      - {series: 'etcd_debugging_mvcc_current_revision{job="etcd", instance="c"}', values: 90x40}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="etcd", instance="c"}', values: 80x40}
    alert_rule_test:
      - {eval_time: 33m, alertname: KvorumCompactionStalled}
      - eval_time: 36m
        alertname: KvorumCompactionStalled
        exp_alerts:
          - exp_labels: {job: etcd, instance: a, severity: warning}
            exp_annotations:
              summary: The datastore of a has not been compacted for 30 minutes.
              runbook_url: docs/operating/monitoring.md#compaction

  - name: objects fill the heap
    interval: 1m
    input_series:
      - {series: 'kvorum_memory_objects_bytes{job="kube-apiserver", instance="a"}', values: 79x14 85x20}
      - {series: 'kvorum_memory_objects_limit_bytes{job="kube-apiserver", instance="a"}', values: 100x35}
      - {series: 'kvorum_memory_pressure{job="kube-apiserver", instance="a"}', values: 0x29 1x5}
      - {series: 'kvorum_memory_pressure{job="kube-scheduler", instance="a"}', values: 0x29 1x5}
    alert_rule_test:
      - {eval_time: 14m, alertname: KvorumMemoryNearLimit}
      - eval_time: 25m
        alertname: KvorumMemoryNearLimit
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: Objects use 85% of the memory that a allows for them.
              runbook_url: docs/operating/limits.md#heap-limit
      - {eval_time: 30m, alertname: KvorumMemoryPressure}
      - eval_time: 31m
        alertname: KvorumMemoryPressure
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: critical}
            exp_annotations:
              summary: Server a is near its heap limit and rejects writes that add data.
              runbook_url: docs/operating/limits.md#memory-pressure

  - name: snapshots stop, also on a server without a schedule
    interval: 1m
    input_series:
      - {series: 'kvorum_etcd_snapshot_last_success_timestamp_seconds{job="kube-apiserver", instance="a"}', values: 60x60}
      - {series: 'kvorum_etcd_snapshot_last_upload_timestamp_seconds{job="kube-apiserver", instance="a"}', values: 60x60}
      - {series: 'kvorum_etcd_snapshot_interval_seconds{job="kube-apiserver", instance="a"}', values: 900x60}
      - {series: 'process_start_time_seconds{job="kube-apiserver", instance="a"}', values: 0x60}
      - {series: 'kvorum_etcd_snapshot_last_success_timestamp_seconds{job="kube-apiserver", instance="b"}', values: 60x60}
      - {series: 'process_start_time_seconds{job="kube-apiserver", instance="b"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 41m, alertname: KvorumSnapshotTooOld}
      - {eval_time: 41m, alertname: KvorumS3SnapshotTooOld}
      - eval_time: 42m
        alertname: KvorumSnapshotTooOld
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: Server a has not saved a snapshot for 41m 0s.
              runbook_url: docs/operating/snapshots.md#scheduled-snapshots
      - eval_time: 42m
        alertname: KvorumS3SnapshotTooOld
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: Server a has not uploaded a snapshot to S3 for 41m 0s.
              runbook_url: docs/operating/snapshots.md#s3

  - name: a new server without S3 never saves a snapshot
    interval: 1m
    input_series:
      - {series: 'kvorum_etcd_snapshot_last_success_timestamp_seconds{job="kube-apiserver", instance="a"}', values: 0x60}
      - {series: 'kvorum_etcd_snapshot_interval_seconds{job="kube-apiserver", instance="a"}', values: 900x60}
      - {series: 'process_start_time_seconds{job="kube-apiserver", instance="a"}', values: 600x60}
    alert_rule_test:
      - {eval_time: 50m, alertname: KvorumSnapshotTooOld}
      - eval_time: 51m
        alertname: KvorumSnapshotTooOld
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: Server a has not saved a snapshot for 41m 0s.
              runbook_url: docs/operating/snapshots.md#scheduled-snapshots
      - {eval_time: 60m, alertname: KvorumS3SnapshotTooOld}

  - name: snapshots are saved but never uploaded
    interval: 1m
    input_series:
      - {series: 'kvorum_etcd_snapshot_last_success_timestamp_seconds{job="kube-apiserver", instance="a"}', values: 0+60x60}
      - {series: 'kvorum_etcd_snapshot_last_upload_timestamp_seconds{job="kube-apiserver", instance="a"}', values: 0x60}
      - {series: 'kvorum_etcd_snapshot_interval_seconds{job="kube-apiserver", instance="a"}', values: 900x60}
      - {series: 'process_start_time_seconds{job="kube-apiserver", instance="a"}', values: 0x60}
    alert_rule_test:
      - eval_time: 41m
        alertname: KvorumS3SnapshotTooOld
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, severity: warning}
            exp_annotations:
              summary: Server a has not uploaded a snapshot to S3 for 41m 0s.
              runbook_url: docs/operating/snapshots.md#s3
      - {eval_time: 60m, alertname: KvorumSnapshotTooOld}

  - name: a restore test fails, and the next one passes
    interval: 1m
    input_series:
      - {series: 'kvorum_etcd_snapshot_restore_test_result{job="kube-apiserver", instance="a", result="failed"}', values: 0x4 1x4 0x4}
      - {series: 'kvorum_etcd_snapshot_restore_test_result{job="kube-apiserver", instance="a", result="passed"}', values: 1x4 0x4 1x4}
    alert_rule_test:
      - {eval_time: 4m, alertname: KvorumRestoreTestFailed}
      - eval_time: 6m
        alertname: KvorumRestoreTestFailed
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, result: failed, severity: critical}
            exp_annotations:
              summary: The restore test of a snapshot on a failed.
              runbook_url: docs/operating/snapshots.md#restore-tests
      - {eval_time: 10m, alertname: KvorumRestoreTestFailed}

  - name: a background task fails and then hangs, and another one retries
    interval: 1m
    input_series:
      - {series: 'kvorum_background_tasks{job="kube-apiserver", instance="a", task="x", state="failed"}', values: 1x2 stale}
      - {series: 'kvorum_background_tasks{job="kube-apiserver", instance="a", task="x", state="hung"}', values: _x3 1x6 stale}
      - {series: 'kvorum_background_tasks{job="kubelet", instance="a", task="x", state="hung"}', values: _x3 1x6 stale}
      - {series: 'kvorum_background_tasks{job="kubelet", instance="b", task="y", state="retrying"}', values: 1x12}
    alert_rule_test:
      - {eval_time: 4m, alertname: KvorumBackgroundTaskBroken}
      - eval_time: 6m
        alertname: KvorumBackgroundTaskBroken
        exp_alerts:
          - exp_labels: {instance: a, task: x, severity: warning}
            exp_annotations:
              summary: Background task x on a has failed or hangs.
              runbook_url: docs/operating/monitoring.md#background-tasks
      - {eval_time: 11m, alertname: KvorumBackgroundTaskBroken}

  - name: a certificate expires in 31, 29 and 6 days
    interval: 1m
    input_series:
      - {series: 'k3s_certificate_expiration_seconds{job="kube-apiserver", instance="a", subject="ca"}', values: 2678400x14 2505600x14 518400x14}
    alert_rule_test:
      - {eval_time: 14m, alertname: KvorumCertificateExpiresSoon}
      - eval_time: 25m
        alertname: KvorumCertificateExpiresSoon
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, subject: ca, severity: warning}
            exp_annotations:
              summary: Certificate ca on a expires within 30 days.
              runbook_url: docs/operating/certificates.md#checking-expiry
      - {eval_time: 29m, alertname: KvorumCertificateExpiresThisWeek}
      - eval_time: 40m
        alertname: KvorumCertificateExpiresThisWeek
        exp_alerts:
          - exp_labels: {job: kube-apiserver, instance: a, subject: ca, severity: critical}
            exp_annotations:
              summary: Certificate ca on a expires within 7 days, or has expired.
              runbook_url: docs/operating/certificates.md#checking-expiry

  - name: two servers report the same problem, and one has advice
    interval: 1m
    input_series:
      - {series: 'kvorum_problem{job="kube-apiserver", instance="a", kind="DiskSpaceLow", object="h2", severity="warning"}', values: 1x5}
      - {series: 'kvorum_problem{job="kube-apiserver", instance="b", kind="DiskSpaceLow", object="h2", severity="warning"}', values: 1x5}
      - {series: 'kvorum_problem{job="kube-apiserver", instance="a", kind="FsyncSlow", object="h1", severity="advice"}', values: 1x5}
    alert_rule_test:
      - eval_time: 2m
        alertname: KvorumProblem
        exp_alerts:
          - exp_labels: {kind: DiskSpaceLow, object: h2, severity: warning}
            exp_annotations:
              summary: The cluster has the problem DiskSpaceLow h2; k3s status shows its cause and remedy.
              runbook_url: docs/reference/status.md#problems
