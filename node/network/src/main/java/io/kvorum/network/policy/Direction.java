package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import java.util.List;

/** Which of a pod's connections a rule is about. */
enum Direction {
    /** Those that others open. */
    INGRESS("Ingress", "in-", "from-", "saddr"),
    /** Those that the pod opens. */
    EGRESS("Egress", "out-", "to-", "daddr");

    private final String policyType;
    /** How chains begin that choose by port. */
    final String portChain;
    /** How chains begin that choose by the other side. */
    final String peerChain;
    /** Where a packet has the other side's address. */
    final String peerField;

    Direction(String policyType, String portChain, String peerChain, String peerField) {
        this.policyType = policyType;
        this.portChain = portChain;
        this.peerChain = peerChain;
        this.peerField = peerField;
    }

    /** Without types a policy is about ingress, and about egress if it has such rules. */
    boolean concerns(NetworkPolicySpec spec) {
        List<String> types = spec.getPolicyTypes();
        return types.isEmpty() ? this == INGRESS || !spec.getEgress().isEmpty() : types.contains(policyType);
    }
}
