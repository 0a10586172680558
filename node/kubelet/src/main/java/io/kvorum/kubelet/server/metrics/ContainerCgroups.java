package io.kvorum.kubelet.server.metrics;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.linux.CgroupDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Locates the cgroups of the current pods and containers, for one response. Not thread-safe. */
final class ContainerCgroups {
    private final CgroupReadings readings;
    private final CgroupDriver driver;
    private final Map<String, Pod> pods;

    ContainerCgroups(CgroupReadings readings, CgroupDriver driver, List<Pod> pods) {
        this.driver = driver;
        this.readings = readings;
        this.pods = pods.stream()
                .collect(Collectors.toMap(pod -> pod.getMetadata().getUid(), pod -> pod, (one, other) -> one));
    }

    /** Returns the cgroup of a container. For a static pod, the API server has only the mirror pod, which has a different UID. */
    String of(PodRef pod, String containerId) {
        return Optional.ofNullable(pods.get(pod.uid()))
                .map(QosClass::of)
                .map(each -> driver.containerPath(each.cgroup(pod.uid()), containerId))
                .orElseGet(() -> Arrays.stream(QosClass.values())
                        .map(each -> driver.containerPath(each.cgroup(pod.uid()), containerId))
                        .filter(path -> readings.anyProcess(path).isPresent())
                        .findFirst()
                        .orElse("/" + containerId));
    }

    /** The counters of the pod's interfaces; empty for a pod in the host network. */
    List<NetworkReadings> network(PodRef pod, String cgroup) {
        boolean isOnNode = Optional.ofNullable(pods.get(pod.uid()))
                .filter(each -> Boolean.TRUE.equals(each.getSpec().getHostNetwork()))
                .isPresent();
        return isOnNode
                ? List.of()
                : readings.anyProcess(cgroup)
                        .map(process -> network(Path.of("/proc", process, "net/dev")))
                        .orElse(List.of());
    }

    static List<NetworkReadings> network(Path devices) {
        try {
            return NetworkReadings.parse(Files.readString(devices));
        } catch (IOException ended) {
            return List.of();
        }
    }
}
