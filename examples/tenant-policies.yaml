# Optional restrictions on what Kubernetes lets tenants and agents share. SECURITY.md describes each case.
# Label each tenant's namespace with example.com/tenant, and adapt the domain in the Ingress rule.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: tenants}
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{key: example.com/tenant, operator: Exists}]
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [services]}
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
    - {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [ingresses]}
  validations:
  - expression: request.kind.kind != 'Service' || !has(object.spec.externalIPs)
    message: tenants cannot use external IPs
  - expression: request.kind.kind != 'Pod' || !has(object.spec.priorityClassName) || !object.spec.priorityClassName.startsWith('system-')
    message: tenants cannot use the system priority classes
  - expression: >-
      request.kind.kind != 'Ingress' || (!has(object.spec.defaultBackend) &&
      object.spec.rules.all(rule, has(rule.host) && rule.host.endsWith('.' + request.namespace + '.example.com')))
    message: the hosts of a tenant's Ingress must end in .NAMESPACE.example.com
  - expression: >-
      request.kind.kind != 'Ingress' || object.spec.?tls.orValue([]).all(tls,
      tls.?hosts.orValue([]).all(host, host.endsWith('.' + request.namespace + '.example.com')))
    message: the TLS hosts of a tenant's Ingress must end in .NAMESPACE.example.com
  - expression: >-
      request.kind.kind != 'Ingress' || object.metadata.?annotations.orValue({}).all(key,
      !key.lowerAscii().startsWith('traefik.ingress.kubernetes.io/') ||
      key.matches('/router[.](entrypoints|middlewares|pathmatcher|tls)$'))
    message: a tenant's Ingress may set only Traefik's router.entrypoints, router.middlewares, router.pathmatcher and router.tls
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: tenants}
spec: {policyName: tenants, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: nodes}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [nodes]}
  matchConditions:
  - {name: node, expression: "'system:nodes' in request.userInfo.groups"}
  validations:
  - expression: request.kind.kind != 'Pod'
    message: nodes cannot create mirror pods
  - expression: >-
      request.operation != 'CREATE' || !has(object.metadata.labels) ||
      !('svccontroller.k3s.cattle.io/enablelb' in object.metadata.labels)
    message: nodes cannot register with the label enablelb
  - expression: request.operation != 'UPDATE' || !oldObject.?spec.?unschedulable.orValue(false) || object.?spec.?unschedulable.orValue(false)
    message: nodes cannot uncordon themselves
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: nodes}
spec: {policyName: nodes, validationActions: [Deny]}
