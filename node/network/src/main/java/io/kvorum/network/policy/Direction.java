package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import java.util.List;

/** The direction of a rule: ingress or egress. */
enum Direction {
    /** Connections to the pod. */
    INGRESS("Ingress", "in-", "from-", "saddr"),
    /** Connections from the pod. */
    EGRESS("Egress", "out-", "to-", "daddr");

    private final String policyType;
    /** The name prefix of the chains that match on the port. */
    final String portChain;
    /** The name prefix of the chains that match on the peer. */
    final String peerChain;
    /** The packet field with the peer's address. */
    final String peerField;

    Direction(String policyType, String portChain, String peerChain, String peerField) {
        this.policyType = policyType;
        this.portChain = portChain;
        this.peerChain = peerChain;
        this.peerField = peerField;
    }

    /**
     * Returns true if the policy applies to this direction. Without policyTypes, a policy applies to ingress, and also to egress if it
     * has egress rules.
     */
    boolean concerns(NetworkPolicySpec spec) {
        List<String> types = spec.getPolicyTypes();
        return types.isEmpty() ? this == INGRESS || !spec.getEgress().isEmpty() : types.contains(policyType);
    }
}
