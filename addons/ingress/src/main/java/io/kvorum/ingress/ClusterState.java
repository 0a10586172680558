package io.kvorum.ingress;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.TrustedPlacement;
import java.util.List;
import java.util.Set;

/**
 * The facts about the cluster on which Traefik's objects depend.
 *
 * @param nodesWithPod the nodes that run a Traefik pod
 * @param hasOtherIngressClass true if another ingress controller is installed
 * @param id a part of names that must not match those in stored routes; tenants could not know it in advance
 * @param hasTcpRouteOnMetrics true if an IngressRouteTCP outside Traefik's namespace names the entry point {@code metrics}
 */
record ClusterState(
        List<Node> nodes,
        Set<String> nodesWithPod,
        boolean hasOtherIngressClass,
        boolean hasServiceLb,
        TrustedPlacement trust,
        String id,
        boolean hasTcpRouteOnMetrics,
        ObjectLocator locator) {
    ClusterState {
        nodes = List.copyOf(nodes);
        nodesWithPod = Set.copyOf(nodesWithPod);
    }
}
