package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;

/** Tells whether a pod comes from a manifest file or from the API. Pure. */
public final class PodSource {
    private PodSource() {}

    /** True for a static pod and for its mirror pod. */
    public static boolean isFile(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return annotations != null && "file".equals(annotations.get("kubernetes.io/config.source"));
    }
}
