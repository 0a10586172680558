# The package of Argo CD has no manifests, so these definitions accept any fields.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: applications.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {kind: Application, plural: applications}
  versions:
    - {name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: appprojects.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {kind: AppProject, plural: appprojects}
  versions:
    - {name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}}
---
apiVersion: v1
kind: Secret
metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd}}
stringData: {server.secretkey: test}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: argocd}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: argocd}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: argocd, namespace: default}]
---
apiVersion: v1
kind: Pod
metadata:
  name: argocd
  annotations: {kubectl.kubernetes.io/default-container: repo-server}
spec:
  serviceAccountName: argocd
  containers:
    - name: redis
      image: argocd:test
      imagePullPolicy: Never
      command: [redis-server, --save, ""]
    - name: repo-server
      image: argocd:test
      imagePullPolicy: Never
      command: [argocd-repo-server, --redis=127.0.0.1:6379]
      readinessProbe: {tcpSocket: {port: 8081}, periodSeconds: 2}
    - name: controller
      image: argocd:test
      imagePullPolicy: Never
      command: [argocd-application-controller, --redis=127.0.0.1:6379, --repo-server=127.0.0.1:8081]
      readinessProbe: {httpGet: {path: /healthz, port: 8082}, periodSeconds: 2}
