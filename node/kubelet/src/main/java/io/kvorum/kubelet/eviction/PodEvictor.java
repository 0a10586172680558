package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;

/** Evicts a pod: its object stays, Failed with the reason Evicted, and its disk space is freed. Thread-safe; does not block. */
@FunctionalInterface
public interface PodEvictor {
    /**
     * @param grace the grace period of its containers
     * @param message for the event and the status
     * @return false if the pod is not on this node, is already terminating, or was already evicted
     */
    boolean evict(Pod pod, Duration grace, String message);
}
