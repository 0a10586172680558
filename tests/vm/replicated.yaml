# The Node has no kubelet. The test sets up its copy by hand, in the guest's kernel.
apiVersion: v1
kind: Node
metadata:
  name: standby
  annotations:
    kvorum.io/replicated-storage: '{"problem": "", "freeBytes": {"": 100000000}, "orphans": []}'
spec:
  taints: [{key: no-kubelet, effect: NoSchedule}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: books}
spec:
  storageClassName: replicated
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 32Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: books}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: main
    image: busybox:1
    command: [sleep, '9999999']
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: books}}]
