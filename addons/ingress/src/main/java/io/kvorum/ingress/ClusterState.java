package io.kvorum.ingress;

import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Set;

/**
 * The facts about the cluster on which Traefik's objects depend.
 *
 * @param nodesWithPod the nodes that run a Traefik pod
 * @param hasOtherIngressClass true if another ingress controller is installed
 */
record ClusterState(List<Node> nodes, Set<String> nodesWithPod, boolean hasOtherIngressClass, boolean hasServiceLb) {
    ClusterState {
        nodes = List.copyOf(nodes);
        nodesWithPod = Set.copyOf(nodesWithPod);
    }
}
