package io.kvorum.status.doctor.facts;

import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The objects that decide where packaged pods with cluster-wide permissions run.
 *
 * @param system the namespace kube-system
 * @param workloads the Deployments and DaemonSets of such pods, including those that K3s deployed
 * @param plans the system-upgrade-controller's Plans whose service account can read Secrets or change Nodes
 */
public record PlacementFacts(
        JsonNode system, List<JsonNode> workloads, boolean servesHelmCharts, List<JsonNode> plans) {

    public PlacementFacts {
        workloads = List.copyOf(workloads);
        plans = List.copyOf(plans);
    }
}
