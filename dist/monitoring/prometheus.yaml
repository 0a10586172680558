# A sample configuration for a Prometheus outside the cluster, with the job names of the Kubernetes and etcd mixins.
# Replace the addresses and the names of the cluster and its nodes. Paths are relative to this file; see docs/operating/monitoring.md.
global:
  scrape_interval: 30s
  evaluation_interval: 30s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: kube-apiserver
    # List every server. Unlike discovery, a fixed list works while the API is down, and the quorum alerts count its entries.
    static_configs: &servers
      - targets: [192.0.2.11, 192.0.2.12, 192.0.2.13]
    scheme: https
    authorization: &token {credentials_file: token}
    tls_config: &server-ca {ca_file: server-ca.crt}
    relabel_configs:
      - &cluster {target_label: cluster, replacement: kvorum}
      - &instance {source_labels: [__address__], target_label: instance}
      - {source_labels: [__address__], target_label: __address__, replacement: "${1}:6443"}

  # Remove this job if the datastore is external.
  - job_name: etcd
    static_configs: *servers
    scheme: https
    tls_config: {ca_file: etcd-ca.crt}
    relabel_configs:
      - *cluster
      - *instance
      - {source_labels: [__address__], target_label: __address__, replacement: "${1}:2379"}

  # Needs --kube-controller-manager-arg=bind-address=0.0.0.0. The port serves all metrics of port 6443, so keep only this component's.
  - job_name: kube-controller-manager
    static_configs: *servers
    scheme: https
    authorization: *token
    tls_config: *server-ca
    relabel_configs:
      - *cluster
      - *instance
      - {source_labels: [__address__], target_label: __address__, replacement: "${1}:10257"}
    metric_relabel_configs:
      - {source_labels: [__name__], action: keep, regex: "(workqueue|leader_election|rest_client|process|kubernetes_build)_.*"}

  # Needs --kube-scheduler-arg=bind-address=0.0.0.0.
  - job_name: kube-scheduler
    static_configs: *servers
    scheme: https
    authorization: *token
    tls_config: *server-ca
    relabel_configs:
      - *cluster
      - *instance
      - {source_labels: [__address__], target_label: __address__, replacement: "${1}:10259"}
    metric_relabel_configs:
      - {source_labels: [__name__], action: keep, regex: "(scheduler|leader_election|rest_client|process|kubernetes_build)_.*"}

  - job_name: kubelet
    # List every server and agent, with the name of its Node. Debian's Prometheus is built without kubernetes_sd_configs.
    static_configs: &nodes
      - {targets: [192.0.2.11], labels: {node: server-1}}
      - {targets: [192.0.2.12], labels: {node: server-2}}
      - {targets: [192.0.2.13], labels: {node: server-3}}
    scheme: https
    authorization: *token
    tls_config: *server-ca
    # The label "node" of kvorum_node_answers names another node than the target.
    honor_labels: true
    relabel_configs: &kubelet-labels
      - *cluster
      - *instance
      - {source_labels: [__address__], target_label: __address__, replacement: "${1}:10250"}
      - {source_labels: [__metrics_path__], target_label: metrics_path}

  - job_name: cadvisor
    static_configs: *nodes
    scheme: https
    metrics_path: /metrics/cadvisor
    authorization: *token
    tls_config: *server-ca
    relabel_configs: *kubelet-labels

  # Needs --kube-proxy-arg=metrics-bind-address=0.0.0.0 on every node. This port has no authentication.
  - job_name: kube-proxy
    static_configs: *nodes
    relabel_configs:
      - *cluster
      - *instance
      - {source_labels: [__address__], target_label: __address__, replacement: "${1}:10249"}
