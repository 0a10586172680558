package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.util.Map;

/** The inputs of device allocation: the devices, the DeviceClasses and the selector evaluator. Immutable. */
public record DeviceInventory(DevicePools pools, Map<String, DeviceClass> classes, DeviceSelectors selectors) {
    public DeviceInventory {
        classes = Map.copyOf(classes);
    }
}
