package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Pod;

/** Identifies a pod by namespace, name and UID. */
public record PodRef(String namespace, String name, String uid) {
    public static PodRef of(Pod pod) {
        return new PodRef(
                pod.getMetadata().getNamespace(),
                pod.getMetadata().getName(),
                pod.getMetadata().getUid());
    }

    /** The pod's name in log directories and messages. */
    public String fullName() {
        return namespace + "_" + name + "_" + uid;
    }
}
