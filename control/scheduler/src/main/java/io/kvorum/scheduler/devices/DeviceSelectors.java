package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.resource.v1.Device;

/** Evaluates the device selectors of claims and DeviceClasses. Thread-safe. */
@FunctionalInterface
public interface DeviceSelectors {
    /** @throws AllocationFailed when the expression has no answer for this device */
    boolean matches(String expression, String driver, Device device);

    /** For one search, on one thread: all that it asks may together take only so long, for other pods wait meanwhile. */
    default DeviceSelectors forSearch() {
        return this;
    }
}
