package io.kvorum.kubelet.pod;

import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.claims.ClaimedDevices;
import io.kvorum.kubelet.volume.PodVolumes;
import java.io.IOException;

/** What is still on this machine of pods that neither the API nor the runtime knows, as after a power cut. Any thread. */
record Leftovers(ClaimedDevices devices, PodVolumes volumes, PodCgroups cgroups) {
    /**
     * Safe to repeat.
     *
     * @throws IOException when something cannot go yet; then the pod's folder stays, too
     */
    void remove(String podUid) throws IOException {
        devices.release(podUid); // only the pod's folder says what drivers hold for it
        volumes.tearDown(podUid);
        cgroups.remove(podUid);
    }
}
