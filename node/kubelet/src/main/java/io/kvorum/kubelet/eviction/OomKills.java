package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.PodResources;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the pods whose memory grew faster than eviction reacts. Stateless. */
public final class OomKills {
    /** A host that is out of memory can take minutes to publish the kill. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private OomKills() {}

    /** Returns true if the kernel has recently killed a container without a memory limit. */
    public static boolean hasExhaustedNode(Pod pod, Instant now) {
        Instant since = now.minus(RECENT);
        return pod.getStatus() != null
                && Stream.concat(
                                pod.getStatus().getInitContainerStatuses().stream(),
                                pod.getStatus().getContainerStatuses().stream())
                        .anyMatch(status -> wasKilled(status, since) && isUnlimited(pod, status.getName()));
    }

    private static boolean isUnlimited(Pod pod, String name) {
        return Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .anyMatch(container -> container.getName().equals(name)
                        && new PodResources(pod).of(container).memoryLimit() == 0);
    }

    private static boolean wasKilled(ContainerStatus status, Instant since) {
        return Stream.of(status.getState(), status.getLastState())
                .filter(Objects::nonNull)
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .filter(exit -> "OOMKilled".equals(exit.getReason()) && exit.getFinishedAt() != null)
                .anyMatch(exit -> Instant.parse(exit.getFinishedAt()).isAfter(since));
    }
}
