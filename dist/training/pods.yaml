# A typical application, which dist/training/site runs on each node.
apiVersion: v1
kind: ConfigMap
metadata: {name: train}
data: {mode: training}
---
apiVersion: v1
kind: Service
metadata: {name: train}
spec:
  selector: {app: train}
  ports: [{port: 80}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: train}
spec:
  selector:
    matchLabels: {app: train}
  updateStrategy:
    rollingUpdate: {maxUnavailable: 100%}
  template:
    metadata:
      labels: {app: train}
    spec:
      terminationGracePeriodSeconds: 1
      initContainers:
        - name: lookup
          image: nginx:1.22
          command: [sh, -c, "timeout 5 nslookup train.default.svc.cluster.local || true"]
      containers:
        - name: web
          image: nginx:1.22
          envFrom: [{configMapRef: {name: train}}]
          resources:
            requests: {cpu: 25m, memory: 32Mi}
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: settings, mountPath: /settings}
            - {name: scratch, mountPath: /scratch}
          readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}
          livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 1, failureThreshold: 60}
      volumes:
        - {name: settings, configMap: {name: train}}
        - {name: scratch, emptyDir: {}}
