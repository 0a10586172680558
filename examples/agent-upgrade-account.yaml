# A service account for the system-upgrade-controller's Plan for agents. An agent can use the token of every pod that it runs, so this
# account can only read what the step `prepare` needs. It cannot cordon or drain.
apiVersion: v1
kind: ServiceAccount
metadata: {name: agent-upgrade, namespace: system-upgrade}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: agent-upgrade}
rules:
  - {apiGroups: [upgrade.cattle.io], resources: [plans], verbs: [get]}
  - {apiGroups: [""], resources: [nodes], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: agent-upgrade}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: agent-upgrade}
subjects:
  - {kind: ServiceAccount, name: agent-upgrade, namespace: system-upgrade}
