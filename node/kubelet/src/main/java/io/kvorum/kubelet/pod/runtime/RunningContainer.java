package io.kvorum.kubelet.pod.runtime;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.cri.runtime.ContainerStats;
import io.kvorum.kubelet.desired.PodRef;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A running container with its resource usage.
 *
 * @param stats empty if the runtime has not measured the container
 */
public record RunningContainer(PodRef pod, Container container, ContainerStats stats) {
    /**
     * Lists one container for each namespace, pod name and container name. The runtime also keeps exited containers, and a pod can still
     * be stopping when its successor of the same name runs; the newest running container counts.
     */
    public static List<RunningContainer> list(CriClient cri) {
        List<Container> containers = cri.listContainers(Map.of());
        Map<String, ContainerStats> measured = new HashMap<>();
        cri.containerStats().forEach(stats -> measured.put(stats.getAttributes().getId(), stats));
        Map<String, RunningContainer> byName = new TreeMap<>();
        containers.stream()
                .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
                .sorted(Comparator.comparingLong(Container::getCreatedAt))
                .forEach(container -> PodLabels.podOf(container.getLabelsMap())
                        .map(pod -> new RunningContainer(
                                pod,
                                container,
                                measured.getOrDefault(container.getId(), ContainerStats.getDefaultInstance())))
                        .ifPresent(each -> byName.put(
                                String.join("/", each.pod.namespace(), each.pod.name(), each.name()), each)));
        return List.copyOf(byName.values());
    }

    public String name() {
        return container.getMetadata().getName();
    }

    public long layerBytes() {
        return stats.getWritableLayer().getUsedBytes().getValue();
    }
}
