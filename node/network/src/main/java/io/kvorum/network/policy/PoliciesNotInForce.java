package io.kvorum.network.policy;

/** The kernel did not get a pod's rules in time; the pod is not to run before. */
public final class PoliciesNotInForce extends RuntimeException {
    PoliciesNotInForce(String pod) {
        super("the network policies for pod " + pod + " are not enforced yet; see the node's log");
    }
}
