package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A set of nodes, described by their labels and taints. Immutable.
 *
 * @param tolerations null if taints are ignored
 * @param keys labels that a node must have, with any value
 */
public record NodeScope(
        Map<String, String> labels,
        @Nullable NodeSelector affinity,
        @Nullable List<Toleration> tolerations,
        List<String> keys) {
    public static final NodeScope ALL = new NodeScope(Map.of(), null, null, List.of());

    /** Returns the nodes that the pod's node selector and required node affinity allow. */
    public static NodeScope selectedBy(PodInfo pod) {
        Map<String, String> labels =
                Objects.requireNonNullElse(pod.pod().getSpec().getNodeSelector(), Map.of());
        return labels.isEmpty() && pod.requiredNodes() == null
                ? ALL
                : new NodeScope(labels, pod.requiredNodes(), null, List.of());
    }

    public boolean isAll() {
        return labels.isEmpty() && affinity == null && tolerations == null && keys.isEmpty();
    }

    public boolean contains(NodeInfo node) {
        for (Map.Entry<String, String> label : labels.entrySet()) {
            if (!label.getValue().equals(node.labels().get(label.getKey()))) {
                return false;
            }
        }
        for (String key : keys) {
            if (!node.labels().containsKey(key)) {
                return false;
            }
        }
        return NodeTerms.matches(affinity, node)
                && (tolerations == null || NodeTerms.untolerated(tolerations, node, false) == 0);
    }
}
