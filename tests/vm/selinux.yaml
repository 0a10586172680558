# The pods other and peer run as root and mount the directories that contain the volumes of the pod owner. Only peer has its level.
apiVersion: v1
kind: Secret
metadata: {name: secret}
stringData: {key: pin}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: private}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: owner}
spec:
  securityContext: {seLinuxOptions: {level: "s0:c1,c2"}}
  containers:
  - name: main
    image: busybox
    command: [sleep, "9999999"]
    volumeMounts: [{name: claim, mountPath: /claim}, {name: scratch, mountPath: /scratch}, {name: secret, mountPath: /secret}]
  volumes:
  - {name: claim, persistentVolumeClaim: {claimName: private}}
  - {name: scratch, emptyDir: {}}
  - {name: secret, secret: {secretName: secret}}
---
apiVersion: v1
kind: Pod
metadata: {name: other}
spec:
  containers:
  - name: main
    image: busybox
    command: [sleep, "9999999"]
    volumeMounts: [{name: pods, mountPath: /var/lib/kubelet/pods}, {name: storage, mountPath: /var/lib/rancher/k3s/storage}]
  volumes:
  - {name: pods, hostPath: {path: /var/lib/kubelet/pods}}
  - {name: storage, hostPath: {path: /var/lib/rancher/k3s/storage, type: DirectoryOrCreate}}
---
apiVersion: v1
kind: Pod
metadata: {name: peer}
spec:
  securityContext: {seLinuxOptions: {level: "s0:c1,c2"}}
  containers:
  - name: main
    image: busybox
    command: [sleep, "9999999"]
    volumeMounts: [{name: pods, mountPath: /var/lib/kubelet/pods}, {name: storage, mountPath: /var/lib/rancher/k3s/storage}]
  volumes:
  - {name: pods, hostPath: {path: /var/lib/kubelet/pods}}
  - {name: storage, hostPath: {path: /var/lib/rancher/k3s/storage, type: DirectoryOrCreate}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: nginx
        image: nginx
        resources: {requests: {cpu: 250m}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80}]
