package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Distinguishes static pods from pods of the API server. Pure. */
public final class PodSource {
    private static final String SOURCE = "kubernetes.io/config.source";
    private static final List<String> KUBELET_ANNOTATIONS =
            List.of(SOURCE, "kubernetes.io/config.hash", "kubernetes.io/config.seen");

    private PodSource() {}

    /** Returns a pod of the API server without the annotations that only the kubelet may set. */
    public static Pod fromApi(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        if (annotations == null || KUBELET_ANNOTATIONS.stream().noneMatch(annotations::containsKey)) {
            return pod;
        }
        var metadata = new PodBuilder(pod).editMetadata();
        KUBELET_ANNOTATIONS.forEach(metadata::removeFromAnnotations);
        return metadata.endMetadata().build();
    }

    /** Returns true for a static pod. A pod of the API server must have passed {@link #fromApi}. */
    public static boolean isFile(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return annotations != null && "file".equals(annotations.get(SOURCE));
    }

    /** Returns the pod's annotations, with those that a kubelet adds to its own copy. The creation time stays the same across restarts. */
    public static Map<String, String> annotations(Pod pod) {
        Map<String, String> annotations =
                new TreeMap<>(Objects.requireNonNullElse(pod.getMetadata().getAnnotations(), Map.of()));
        annotations.putIfAbsent(SOURCE, "api");
        Optional.ofNullable(pod.getMetadata().getCreationTimestamp())
                .ifPresent(time -> annotations.putIfAbsent("kubernetes.io/config.seen", time));
        return annotations;
    }
}
