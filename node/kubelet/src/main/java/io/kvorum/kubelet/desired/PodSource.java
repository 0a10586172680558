package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;

/** Distinguishes static pods from pods of the API server. Pure. */
public final class PodSource {
    private PodSource() {}

    /** True for a static pod and for its mirror pod. */
    public static boolean isFile(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return annotations != null && "file".equals(annotations.get("kubernetes.io/config.source"));
    }
}
