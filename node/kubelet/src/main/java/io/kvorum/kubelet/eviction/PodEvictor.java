package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;

/**
 * Ends a pod for good because it takes more than the node can give. Its object stays, Failed with reason Evicted, and what it
 * held on disk is freed. Any thread; returns at once.
 */
@FunctionalInterface
public interface PodEvictor {
    /**
     * @param grace how long its containers may take to end
     * @param message what people are told, in event and status
     * @return false when the pod is not run here, is going anyway or was evicted before
     */
    boolean evict(Pod pod, Duration grace, String message);
}
