package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.failover.StayReason;
import io.kvorum.client.objects.NodeState;
import java.util.Optional;

/**
 * Keeps a pod on its failed node if a replacement would endanger its data, until the node returns, is deleted or is out of service.
 * Thread-safe.
 */
public record DataHolds(FailoverRules rules) {
    /** Returns the reason why the taint does not evict the pod. */
    Optional<StayReason> reason(Pod pod, Node node, String taint) {
        boolean isFailure = NodeTaints.UNREACHABLE.equals(taint) || NodeTaints.NOT_READY.equals(taint);
        return isFailure && !NodeState.isOutOfService(node) ? rules.reasonToHold(pod, taint) : Optional.empty();
    }

    /** Returns the message for a pod whose volume makes it wait for its node. */
    Optional<String> explain(Pod pod, Node node) {
        String taint = "False".equals(NodeTaints.ready(node)) ? NodeTaints.NOT_READY : NodeTaints.UNREACHABLE;
        return rules.reasonToStay(pod)
                .filter(reason -> reason.kind() != StayReason.Kind.NODE_AGENT)
                .flatMap(_ -> rules.volumeReason(pod)
                        .filter(reason -> reason.kind() == StayReason.Kind.LOCAL_VOLUME)
                        .or(() -> reason(pod, node, taint)))
                .map(reason -> "The pod waits for node %s, because %s. If that node will not return, see %s."
                        .formatted(
                                node.getMetadata().getName(),
                                reason.cause(),
                                "docs/operating/recovery.md#a-node-with-local-volumes-is-lost"));
    }
}
