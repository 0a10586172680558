package io.kvorum.kubelet.pod;

import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.claims.DraManager;
import io.kvorum.kubelet.volume.PodVolumes;
import java.io.IOException;

/** Cleans up orphaned pods, which neither the API server nor the runtime knows, for example after a power failure. Thread-safe. */
record OrphanedPods(DraManager devices, PodVolumes volumes, PodCgroups cgroups) {
    /**
     * Idempotent.
     *
     * @throws IOException if something cannot be removed yet; the pod's directory then stays too
     */
    void remove(String podUid) throws IOException {
        devices.release(podUid); // Only the pod's directory records which volumes the drivers still hold for the pod.
        volumes.tearDown(podUid);
        cgroups.remove(podUid);
    }
}
