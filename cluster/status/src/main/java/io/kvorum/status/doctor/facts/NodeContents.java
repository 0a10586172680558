package io.kvorum.status.doctor.facts;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.failover.FailoverRules;
import java.util.List;

/**
 * The pods and the data of a node that does not respond.
 *
 * @param claims the claims whose volumes no other node can access, as {@code NAMESPACE/NAME}
 * @param rules with the cluster's nodes and volumes
 */
public record NodeContents(List<Pod> pods, List<String> claims, FailoverRules rules) {
    public NodeContents {
        pods = List.copyOf(pods);
        claims = List.copyOf(claims);
    }
}
