package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.stream.Stream;

/** The way a pod uses a claim: in its containers' volumeMounts or in their volumeDevices. */
record ClaimUse(String claim, boolean readOnly, boolean asDirectory, boolean asDevice) {
    static ClaimUse of(Pod pod, Volume volume, String claim, boolean readOnly) {
        return new ClaimUse(
                claim,
                readOnly,
                containers(pod)
                        .flatMap(container -> container.getVolumeMounts().stream())
                        .anyMatch(mount -> mount.getName().equals(volume.getName())),
                containers(pod)
                        .flatMap(container -> container.getVolumeDevices().stream())
                        .anyMatch(device -> device.getName().equals(volume.getName())));
    }

    static boolean isWritten(Pod pod, Volume volume) {
        return containers(pod)
                .flatMap(container -> container.getVolumeMounts().stream())
                .anyMatch(
                        mount -> mount.getName().equals(volume.getName()) && !Boolean.TRUE.equals(mount.getReadOnly()));
    }

    static Stream<Container> containers(Pod pod) {
        return Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream());
    }
}
