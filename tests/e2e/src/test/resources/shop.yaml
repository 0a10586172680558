apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  namespace: shop
data:
  greeting: hello from a ConfigMap
---
apiVersion: v1
kind: Secret
metadata:
  name: key
  namespace: shop
stringData:
  password: s3cret
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: front
  namespace: shop
spec:
  replicas: 2
  selector:
    matchLabels: {app: front}
  template:
    metadata:
      labels: {app: front}
    spec:
      containers:
      - name: front
        image: nginx
        ports:
        - {name: http, containerPort: 80}
        readinessProbe:
          httpGet: {path: /, port: http}
          periodSeconds: 1
        resources:
          requests: {cpu: 10m, memory: 16Mi}
          limits: {memory: 64Mi}
        volumeMounts:
        - {name: settings, mountPath: /etc/settings}
        - {name: scratch, mountPath: /scratch}
      volumes:
      - name: settings
        configMap: {name: settings}
      - name: scratch
        emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: front
  namespace: shop
spec:
  selector: {app: front}
  ports:
  - {name: http, port: 80, targetPort: http}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: once
  namespace: shop
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: once
        image: busybox:1
        command: [sh, -c, 'echo "$GREETING, $(cat /key/password)"']
        env:
        - name: GREETING
          valueFrom:
            configMapKeyRef: {name: settings, key: greeting}
        volumeMounts:
        - {name: key, mountPath: /key, readOnly: true}
      volumes:
      - name: key
        secret: {secretName: key}
