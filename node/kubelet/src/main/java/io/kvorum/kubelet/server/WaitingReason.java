package io.kvorum.kubelet.server;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains from a pod's status why a container has not started. Pure. */
final class WaitingReason {
    private static final String WAITING = "waiting to start: ";

    private WaitingReason() {}

    static String reason(List<Pod> pods, String namespace, String name, String container) {
        return statusOf(pods, namespace, name, container)
                .map(ContainerStatus::getState)
                .filter(state -> state.getWaiting() != null || state.getTerminated() != null)
                .map(state -> state.getWaiting() == null
                        ? "terminated"
                        : WAITING + words(state.getWaiting().getReason()))
                .orElse(WAITING + "ContainerCreating");
    }

    static Optional<ContainerStatus> statusOf(List<Pod> pods, String namespace, String name, String container) {
        return pods.stream()
                .filter(pod -> pod.getMetadata().getName().equals(name)
                        && pod.getMetadata().getNamespace().equals(namespace)
                        && pod.getStatus() != null)
                .flatMap(pod -> Stream.of(
                                pod.getStatus().getInitContainerStatuses(),
                                pod.getStatus().getContainerStatuses(),
                                pod.getStatus().getEphemeralContainerStatuses())
                        .flatMap(List::stream))
                .filter(status -> status.getName().equals(container))
                .findFirst();
    }

    private static String words(String reason) {
        return switch (reason) {
            case "ErrImagePull" -> "image can't be pulled";
            case "ImagePullBackOff" -> "trying and failing to pull image";

            default -> reason;
        };
    }
}
