package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.Tolerations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Matches nodes against node selectors and tolerations without allocating, because this runs per pod and node. Pure functions. */
public final class NodeTerms {
    public static final String NAME_FIELD = "metadata.name";

    private NodeTerms() {}

    /** Returns true if the node matches the selector. A missing selector matches all nodes. */
    public static boolean matches(@Nullable NodeSelector selector, NodeInfo node) {
        if (selector == null) {
            return true;
        }
        for (NodeSelectorTerm term : selector.getNodeSelectorTerms()) {
            if (matches(term, node)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the node matches the term. An empty term matches no node. */
    public static boolean matches(NodeSelectorTerm term, NodeInfo node) {
        for (NodeSelectorRequirement requirement : term.getMatchExpressions()) {
            if (!NodeSelectors.matches(requirement, node.labels().get(requirement.getKey()))) {
                return false;
            }
        }
        for (NodeSelectorRequirement requirement : term.getMatchFields()) {
            if (!NodeSelectors.matches(requirement, NAME_FIELD.equals(requirement.getKey()) ? node.name() : null)) {
                return false;
            }
        }
        return !term.getMatchExpressions().isEmpty() || !term.getMatchFields().isEmpty();
    }

    /** Returns the first requirement with the operator In, by which an index can find the matching nodes. */
    public static @Nullable NodeSelectorRequirement firstIn(List<NodeSelectorRequirement> requirements) {
        for (NodeSelectorRequirement requirement : requirements) {
            if ("In".equals(requirement.getOperator())) {
                return requirement;
            }
        }
        return null;
    }

    /** Counts the node's untolerated taints: those with the effect PreferNoSchedule if {@code soft}, else the others. */
    public static int untolerated(List<Toleration> tolerations, NodeInfo node, boolean soft) {
        List<Taint> taints = node.taints();
        int count = 0;
        for (int index = 0; index < taints.size(); index++) {
            Taint taint = taints.get(index);
            if ("PreferNoSchedule".equals(taint.getEffect()) == soft && !Tolerations.tolerate(tolerations, taint)) {
                count++;
            }
        }
        return count;
    }
}
