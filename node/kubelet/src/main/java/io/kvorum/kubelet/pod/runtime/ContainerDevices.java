package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.kvorum.cri.runtime.Device;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.volume.PreparedVolume;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Computes the block device volumes of a container. Pure. */
public final class ContainerDevices {
    private ContainerDevices() {}

    public static List<Device> of(Container container, Map<String, PreparedVolume> places) {
        return container.getVolumeDevices().stream()
                .map(device -> {
                    PreparedVolume volume = Optional.ofNullable(places.get(device.getName()))
                            .orElseThrow(() -> new SetupFailed(
                                    "CreateContainerConfigError",
                                    "cannot find volume \"%s\" to pass into container \"%s\""
                                            .formatted(device.getName(), container.getName())));
                    return Device.newBuilder()
                            .setContainerPath(device.getDevicePath())
                            .setHostPath(volume.path().toString())
                            .setPermissions(volume.readOnly() ? "r" : "mrw")
                            .build();
                })
                .toList();
    }
}
