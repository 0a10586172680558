package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.image.NodeImages;
import io.kvorum.scheduler.state.NodeInfo;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The images that a pod needs, prepared for testing many nodes. Not thread-safe. */
public final class RequiredImages {
    private static final Set<String> PULL_FAILURES = Set.of("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull");

    private final Pod pod;
    private final List<String> names;
    private @Nullable List<String> keys;

    RequiredImages(Pod pod) {
        this.pod = pod;
        this.names = NodeImages.imagesOf(pod.getSpec());
    }

    /** Returns true if a container or init container waits because its image could not be pulled. */
    public static boolean isFailingToPull(Pod pod) {
        return pod.getStatus() != null
                && (isFailingToPull(pod.getStatus().getInitContainerStatuses())
                        || isFailingToPull(pod.getStatus().getContainerStatuses()));
    }

    private static boolean isFailingToPull(List<ContainerStatus> containers) {
        for (ContainerStatus container : containers) {
            var waiting =
                    container.getState() == null ? null : container.getState().getWaiting();
            if (waiting != null && waiting.getReason() != null && PULL_FAILURES.contains(waiting.getReason())) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the node can start the pod without a registry and without another node. */
    boolean areOn(NodeInfo node) {
        NodeImages reported = node.images();
        if (!reported.isReported()) {
            return !node.imageBytes().isEmpty() && node.imageBytes().keySet().containsAll(names) && !pullsAlways();
        }
        if (keys == null) {
            keys = names.stream()
                    .map(name -> NodeImages.key(pod.getMetadata().getNamespace(), name))
                    .toList();
        }
        for (String key : keys) {
            if (!reported.hasKey(key)) {
                return false;
            }
        }
        return !reported.requiresRegistry();
    }

    private boolean pullsAlways() {
        return Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .anyMatch(container -> "Always".equals(container.getImagePullPolicy()));
    }
}
