package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.PodResources;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the pods whose memory grew faster than eviction reacts. Stateless. */
public final class OomKills {
    private OomKills() {}

    /** Returns true if the pod has no memory limit, and the kernel has killed one of its containers since that time. */
    public static boolean hasExhaustedNode(Pod pod, Instant since) {
        return pod.getStatus() != null
                && Stream.concat(
                                pod.getStatus().getInitContainerStatuses().stream(),
                                pod.getStatus().getContainerStatuses().stream())
                        .anyMatch(status -> wasKilled(status, since))
                && new PodResources(pod).total().memoryLimit() == 0;
    }

    private static boolean wasKilled(ContainerStatus status, Instant since) {
        return Stream.of(status.getState(), status.getLastState())
                .filter(Objects::nonNull)
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .filter(exit -> "OOMKilled".equals(exit.getReason()) && exit.getFinishedAt() != null)
                .anyMatch(exit -> Instant.parse(exit.getFinishedAt()).isAfter(since));
    }
}
