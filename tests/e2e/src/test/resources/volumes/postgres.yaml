apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {fsGroup: 999, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: postgres
          image: postgres:latest
          imagePullPolicy: Never
          command:
            - sh
            - -ec
            - |
              if [ ! -s /data/db/PG_VERSION ]; then
                initdb -D /data/db -A trust --no-locale -E UTF8 --data-checksums --wal-segsize 1
                echo 'host all all all trust' >>/data/db/pg_hba.conf
                sync
              fi
              chmod 700 /data/db
              exec postgres -D /data/db -k /tmp -h '*' -c shared_buffers=8MB
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        storageClassName: replicated
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 256Mi}}
---
# Each node's port leads only to its own pod, so that a client can write to both sides of a partition.
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  type: NodePort
  externalTrafficPolicy: Local
  selector: {app: db}
  ports: [{port: 5432, nodePort: 30432}]
