apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}}
spec:
  selector: {app: {{ .Release.Name }}}
  ports:
    - {port: 80}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}}
    spec:
      serviceAccountName: {{ .Release.Name }}
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: nginx:1.22
          env:
            - {name: REVISION, value: {{ .Values.revision | quote }}}
          readinessProbe:
            httpGet: {path: /, port: 80}
            periodSeconds: 1
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-store}
spec:
  clusterIP: None
  selector: {app: {{ .Release.Name }}-store}
  ports:
    - {port: 80}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ .Release.Name }}-store}
spec:
  serviceName: {{ .Release.Name }}-store
  selector:
    matchLabels: {app: {{ .Release.Name }}-store}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}-store}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: store
          image: busybox:1
          command: [sleep, "86400"]
          volumeMounts:
            - {name: settings, mountPath: /settings}
            - {name: secrets, mountPath: /secrets}
      volumes:
        - name: settings
          configMap: {name: {{ .Release.Name }}}
        - name: secrets
          secret: {secretName: {{ .Release.Name }}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: {{ .Release.Name }}-{{ .Values.revision }}}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: prepare
          image: busybox:1
          command: ["true"]
