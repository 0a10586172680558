# The application of the restart drills: on each node, an echo server and a client that resolves its name. They run probe.c.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: echo}
spec:
  selector: {matchLabels: {app: echo}}
  template:
    metadata: {labels: {app: echo}}
    spec:
      containers:
      - name: main
        image: busybox:1
        command: [sh, -c, 'trap "kill -9 -1; exit" TERM; /traffic/glibc echo & wait']
        readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
        volumeMounts: [{name: traffic, mountPath: /traffic}]
      volumes: [{name: traffic, hostPath: {path: /var/lib/rancher/traffic}}]
---
apiVersion: v1
kind: Service
metadata: {name: echo}
spec:
  type: LoadBalancer
  ipFamilyPolicy: PreferDualStack
  selector: {app: echo}
  ports: [{name: tcp, port: 8084, targetPort: 8080}, {name: udp, protocol: UDP, port: 8084, targetPort: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: echo}
spec:
  rules: [{host: echo.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: echo, port: {name: tcp}}}}]}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: main
        image: busybox:1
        command:
        - sh
        - -c
        - |
          cd /traffic
          RES_OPTIONS=use-vc ./glibc lookup echo glibc-tcp.lookups &
          ./musl lookup echo musl.lookups &
          exec ./glibc lookup echo glibc.lookups
        volumeMounts: [{name: traffic, mountPath: /traffic}]
      volumes: [{name: traffic, hostPath: {path: /var/lib/rancher/traffic}}]
---
# Allows the client only what it needs, with the usual rule for cluster DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: client}
spec:
  podSelector: {matchLabels: {app: client}}
  policyTypes: [Egress]
  egress:
  - to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}, podSelector: {matchLabels: {k8s-app: kube-dns}}}]
    ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}]
  - ports: [{port: 80}, {port: 6443}, {port: 8000, endPort: 8084}, {protocol: UDP, port: 8000, endPort: 8084}]
