package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.pod.state.PodPhase;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a container in a pod's spec or status. Stateless. */
final class PodContainers {
    private PodContainers() {}

    static Optional<Container> find(Pod pod, String name) {
        return PodPhase.allContainers(pod).stream()
                .filter(each -> each.getName().equals(name))
                .findFirst();
    }

    static Container named(Pod pod, String name) {
        return find(pod, name)
                .orElseThrow(() -> new IllegalStateException("plan names container " + name + " that the pod lacks"));
    }

    static Optional<ContainerStatus> publishedStatus(Pod pod, String containerId) {
        if (pod.getStatus() == null) {
            return Optional.empty();
        }
        return Stream.concat(
                        pod.getStatus().getContainerStatuses().stream(),
                        pod.getStatus().getInitContainerStatuses().stream())
                .filter(status -> ("containerd://" + containerId).equals(status.getContainerID()))
                .findFirst();
    }
}
