package io.kvorum.status.workload;

import java.util.List;

/**
 * A workload with one specification.
 *
 * @param path see {@link WorkloadName#path}
 * @param mark changes with the specification, and when the workload is created again
 * @param claims as {@code NAMESPACE/NAME}
 */
public record WorkloadVersion(String path, String mark, boolean isAvailable, List<String> claims) {}
