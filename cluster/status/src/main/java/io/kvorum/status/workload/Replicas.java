package io.kvorum.status.workload;

import java.util.List;
import java.util.Optional;

/**
 * The available pods of a workload.
 *
 * @param id differs between workloads that had the same name
 * @param pods the names of the available pods
 * @param hosts their distinct nodes
 * @param isSettled true if it has the desired number of pods, and all are available
 * @param hasSurplus true if it has more pods than desired, as during a rollout
 */
public record Replicas(
        String id, WorkloadName name, List<String> pods, List<String> hosts, boolean isSettled, boolean hasSurplus) {
    public Optional<String> onlyHost() {
        return hosts.size() == 1 ? Optional.of(hosts.getFirst()) : Optional.empty();
    }
}
