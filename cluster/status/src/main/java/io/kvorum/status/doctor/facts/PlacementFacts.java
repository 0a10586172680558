package io.kvorum.status.doctor.facts;

import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The objects that decide where packaged pods with cluster-wide permissions run.
 *
 * @param system the namespace kube-system
 * @param workloads the Deployments and DaemonSets of such pods, including those that K3s deployed
 */
public record PlacementFacts(JsonNode system, List<JsonNode> workloads, boolean servesHelmCharts) {
    public PlacementFacts {
        workloads = List.copyOf(workloads);
    }
}
