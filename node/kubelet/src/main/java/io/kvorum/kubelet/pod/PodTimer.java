package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.kvorum.kubelet.meter.KubeletMeters;
import org.jspecify.annotations.Nullable;

/** Times the start and the syncs of one pod, from the moment at which the kubelet first sees it. Used only by the pod worker's thread. */
final class PodTimer {
    private enum Start {
        UNKNOWN,
        PENDING,
        OVER
    }

    private final KubeletMeters meters;
    private final long firstSeenNanos = System.nanoTime();
    private Start start = Start.UNKNOWN;
    private @Nullable Pod lastSynced;

    PodTimer(KubeletMeters meters) {
        this.meters = meters;
    }

    @SuppressWarnings("ReferenceEquality") // each update from the API is a new object
    void synced(Pod pod, long startNanos) {
        String operation = lastSynced == null ? "create" : pod == lastSynced ? "sync" : "update";
        lastSynced = pod;
        meters.podSyncs().observeSince(startNanos, operation);
    }

    /** A pod that is already running when the kubelet starts was never seen as Pending, and is not counted. */
    void reported(PodStatus status) {
        if (start == Start.PENDING && "Running".equals(status.getPhase())) {
            meters.podStarts().observeSince(firstSeenNanos);
        }
        start = start != Start.OVER && "Pending".equals(status.getPhase()) ? Start.PENDING : Start.OVER;
    }
}
