# One member, whose name the test fills in. It does not restart, so a killed leader cannot take its lock again.
apiVersion: v1
kind: Pod
metadata:
  name: MEMBER
  labels: {app: patroni, cluster-name: db}
spec:
  serviceAccountName: patroni
  restartPolicy: Never
  containers:
    - name: patroni
      image: patroni:test
      imagePullPolicy: Never
      command: [python3, -m, patroni, /config/patroni.yaml]
      env:
        - {name: PATRONI_NAME, value: MEMBER}
        - {name: PATRONI_KUBERNETES_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):8008"}
        - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):5432"}
      volumeMounts:
        - {name: config, mountPath: /config}
        - {name: etcd, mountPath: /etcd}
  volumes:
    - {name: config, configMap: {name: patroni}}
    - {name: etcd, secret: {secretName: etcd, optional: true}}
