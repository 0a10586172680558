package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.pod.state.PodPhase;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a container in a pod's spec or status. Stateless. */
final class PodContainers {
    private static final String ID_PREFIX = "containerd://";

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
        return statuses(pod)
                .filter(status -> (ID_PREFIX + containerId).equals(status.getContainerID()))
                .findFirst();
    }

    /** Returns the container's termination from the current or the last state in the pod's status. */
    static Optional<ContainerStateTerminated> publishedExit(Pod pod, String containerId) {
        return statuses(pod)
                .flatMap(status -> Stream.of(status.getState(), status.getLastState()))
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(exit -> exit != null && (ID_PREFIX + containerId).equals(exit.getContainerID()))
                .findFirst();
    }

    private static Stream<ContainerStatus> statuses(Pod pod) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> Stream.concat(
                        status.getContainerStatuses().stream(), status.getInitContainerStatuses().stream()));
    }
}
