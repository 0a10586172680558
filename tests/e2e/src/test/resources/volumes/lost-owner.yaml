# Also a sample of the stored format, which later releases must read.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: lost
  labels: {kvorum.io/replicated: "true"}
  annotations:
    kvorum.io/replication-record: |
      {"epoch": 1, "formatted": true, "retired": [], "unconfirmed": [], "copies": [
        {"id": "aaaaaaaaaaaaaaaa", "node": "gone", "state": "CURRENT", "initial": false},
        {"id": "bbbbbbbbbbbbbbbb", "node": "h1", "state": "CURRENT", "initial": false}]}
    kvorum.io/replication-spec: |
      {"storage": {"number": 17000, "volumeGroup": "", "resyncBytesPerSecond": 20971520}, "sizeBytes": 1073741824,
       "placement": {"podNode": "", "lostNode": "", "replaced": "", "replacement": null}, "verification": 0, "source": "", "deleting": false}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  local: {path: /run/kvorum-volumes/by-name/lost/data}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]}]}}
