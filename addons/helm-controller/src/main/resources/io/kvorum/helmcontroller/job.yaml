apiVersion: batch/v1
kind: Job
metadata: {}
spec:
  template:
    metadata: {}
    spec:
      restartPolicy: OnFailure
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - {key: CriticalAddonsOnly, operator: Exists}
      - {key: node-role.kubernetes.io/etcd, operator: Exists, effect: NoExecute}
      - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: helm
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
          readOnlyRootFilesystem: true
        # K3s's image uses these paths, so jobImage may name that image.
        volumeMounts:
        - {name: klipper-helm, mountPath: /home/klipper-helm/.helm}
        - {name: klipper-cache, mountPath: /home/klipper-helm/.cache}
        - {name: klipper-config, mountPath: /home/klipper-helm/.config}
        - {name: tmp, mountPath: /tmp}
        - {name: values, mountPath: /config}
        - {name: content, mountPath: /chart}
      volumes:
      - {name: klipper-helm, emptyDir: {medium: Memory}}
      - {name: klipper-cache, emptyDir: {medium: Memory}}
      - {name: klipper-config, emptyDir: {medium: Memory}}
      - {name: tmp, emptyDir: {medium: Memory}}
