apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: bystander}}
- {apiVersion: v1, kind: Namespace, metadata: {name: guest}}
- {apiVersion: v1, kind: Namespace, metadata: {name: tenant, labels: {pod-security.kubernetes.io/enforce: restricted}}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: tenant, namespace: tenant}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
  subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: tenant}]
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web, namespace: bystander}
  spec:
    selector: {matchLabels: {app: web}}
    template:
      metadata: {labels: {app: web}}
      spec: {nodeSelector: {kubernetes.io/hostname: h2}, containers: [{name: web, image: nginx}]}
- apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: bystander}
  spec: {type: LoadBalancer, clusterIP: 10.43.0.80, selector: {app: web}, ports: [{port: 8080, targetPort: 80}]}
- apiVersion: v1
  kind: Service
  metadata: {name: canary, namespace: bystander}
  spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 20000, targetPort: 80}]}
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: bystander}
  spec:
    rules:
    - host: web.example
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 8080}}}}]}
# A pod on the agent, with a Service and a policy that act on the addresses in its status.
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: guest, namespace: guest}
  spec:
    selector: {matchLabels: {app: guest}}
    template:
      metadata: {labels: {app: guest}}
      spec: {nodeSelector: {kubernetes.io/hostname: h3}, containers: [{name: web, image: nginx}]}
- apiVersion: v1
  kind: Service
  metadata: {name: guest, namespace: guest}
  spec: {selector: {app: guest}, ports: [{port: 80}]}
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: deny, namespace: guest}
  spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
