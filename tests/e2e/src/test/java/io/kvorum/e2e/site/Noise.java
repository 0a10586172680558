package io.kvorum.e2e.site;

import java.util.Locale;

/** A way in which a pod exhausts a resource of its node. */
enum Noise {
    CONNECTIONS(false, "exec /noise connections $KUBERNETES_SERVICE_HOST 443"),
    LOG(false, "exec yes $(seq -s- 60)"),
    PROCESSES(true, "for i in $(seq 5000); do (sleep 9d &); done; sleep 9d"),
    THREADS(true, "exec /noise threads"),
    INODES(true, "i=0; while :; do i=$((i + 1)); true >/data/$i; done"),
    VOLUME(true, "while :; do dd if=/dev/zero bs=1M count=10 >>/data/video; usleep 100000; done 2>&-"),
    FAST_LEAK(true, "exec /noise memory 100000"),
    SLOW_LEAK(true, "exec /noise memory 10"),
    MEMORY_VOLUME(true, "cat /dev/zero >/cache/file; sleep 9d");

    /** False if the node lets the pod run. */
    final boolean isStopped;

    private final String script;

    Noise(boolean isStopped, String script) {
        this.isStopped = isStopped;
        this.script = script;
    }

    /** The name of the Deployment and its claim. */
    String workload() {
        return "noisy-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isOfClaim() {
        return this == INODES || this == VOLUME;
    }

    String manifest(String host) {
        return """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: %1$s}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %1$s}
            spec:
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}}
                spec:
                  nodeSelector: {kubernetes.io/hostname: %2$s}
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: busybox:1
                    command: [sh, -c, '%3$s']
                    volumeMounts: [{name: data, mountPath: /data}, {name: cache, mountPath: /cache}, {name: noise, mountPath: /noise, readOnly: true}]
                  volumes:
                  - {name: data, persistentVolumeClaim: {claimName: %1$s}}
                  - {name: cache, emptyDir: {medium: "%4$s"}}
                  - {name: noise, hostPath: {path: /run/noise}}
            """.formatted(workload(), host, script, this == MEMORY_VOLUME ? "Memory" : "");
    }
}
