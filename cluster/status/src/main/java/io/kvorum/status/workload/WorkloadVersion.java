package io.kvorum.status.workload;

/**
 * A workload with one specification.
 *
 * @param path see {@link WorkloadName#path}
 * @param mark changes with the specification, and when the workload is created again
 */
public record WorkloadVersion(String path, String mark, boolean isAvailable) {}
