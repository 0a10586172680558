package io.kvorum.network.policy;

/** A pod's policy rules were not loaded in time, so the pod must not start yet. */
public final class PoliciesNotEnforced extends RuntimeException {
    PoliciesNotEnforced(String pod) {
        super("the network policies for pod " + pod + " are not enforced yet; see the node's log");
    }
}
