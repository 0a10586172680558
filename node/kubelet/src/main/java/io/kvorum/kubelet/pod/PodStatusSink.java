package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;

/** Writes pod statuses. Blocks, and throws if the write must be retried. A deleted pod is not a failure. */
public interface PodStatusSink {
    void publish(Pod pod, PodStatus status);

    /** Deletes the object immediately, if its UID still matches. */
    void delete(Pod pod);
}
