apiVersion: v1
kind: ConfigMap
metadata: {name: prometheus}
data:
  prometheus.yaml: |
    global: {scrape_interval: 5s}
    scrape_configs:
      - job_name: kubelet
        <<: &kubelet
          scheme: https
          kubernetes_sd_configs: [{role: node}]
          authorization: {credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token}
          tls_config: {ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt}
      - {job_name: cadvisor, metrics_path: /metrics/cadvisor, <<: *kubelet}
      - {job_name: probes, metrics_path: /metrics/probes, <<: *kubelet}
      - {job_name: slis, metrics_path: /metrics/slis, <<: *kubelet}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: prometheus}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: prometheus}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list, watch]}
  - {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: prometheus}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: prometheus}
subjects: [{kind: ServiceAccount, name: prometheus, namespace: default}]
---
apiVersion: v1
kind: Pod
metadata: {name: prometheus}
spec:
  serviceAccountName: prometheus
  containers:
    - name: prometheus
      image: prometheus:test
      imagePullPolicy: Never
      args: [--config.file=/config/prometheus.yaml]
      readinessProbe: {httpGet: {path: /-/ready, port: 9090}, periodSeconds: 2}
      volumeMounts: [{name: config, mountPath: /config}]
  volumes: [{name: config, configMap: {name: prometheus}}]
