package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.resource.v1.Device;

/** Evaluates the device selectors of claims and DeviceClasses. Thread-safe. */
@FunctionalInterface
public interface DeviceSelectors {
    /** @throws AllocationFailed if the expression cannot be evaluated for this device */
    boolean matches(String expression, String driver, Device device);

    /** Returns an evaluator for one search on one thread. Its total time is limited, because other pods are waiting. */
    default DeviceSelectors forSearch() {
        return this;
    }
}
