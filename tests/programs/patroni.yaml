# The objects that the members share. The test fills in the line that selects Patroni's store.
apiVersion: v1
kind: ConfigMap
metadata: {name: patroni}
data:
  patroni.yaml: |
    scope: db
    STORE
    restapi: {listen: "0.0.0.0:8008"}
    bootstrap:
      dcs: {ttl: 30, loop_wait: 2, retry_timeout: 10, synchronous_mode: true}
      initdb: [no-locale, no-sync, encoding: UTF8]
    postgresql:
      listen: 0.0.0.0:5432
      data_dir: /tmp/data
      parameters: {unix_socket_directories: /tmp}
      pg_hba: [local all all trust, host all all all trust, host replication all all trust]
      authentication:
        superuser: {username: postgres}
        replication: {username: replicator}
---
# It has no selector, because the leader writes its own address into the Endpoints.
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  ports: [{port: 5432}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: patroni}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: patroni}
rules:
  - {apiGroups: [""], resources: [endpoints, pods], verbs: [get, list, watch, patch, update]}
  - {apiGroups: [""], resources: [endpoints, services], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: patroni}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni}
subjects: [{kind: ServiceAccount, name: patroni}]
