package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.NodeScope;
import io.kvorum.scheduler.state.NodeTerms;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.Resources;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The filters that depend only on the pod and the Node object, not on other pods. Immutable. */
final class NodeFilters {
    private static final List<String> NOT_NAMED = List.of("node(s) didn't satisfy plugin(s) [NodeAffinity]");
    private static final List<String> UNSCHEDULABLE = List.of("node(s) were unschedulable");
    private static final List<String> TAINTED = List.of("node(s) had untolerated taint(s)");
    private static final List<String> NOT_SELECTED = List.of("node(s) didn't match Pod's node affinity/selector");
    private static final Taint CORDON = new Taint("NoSchedule", "node.kubernetes.io/unschedulable", null, null);

    private final List<Toleration> tolerations;
    private final @Nullable NodeScope selected;
    private final @Nullable NodeSelector required;
    private final Resources requests;

    NodeFilters(PodInfo pod) {
        NodeScope scope = NodeScope.selectedBy(pod);
        this.tolerations = pod.pod().getSpec().getTolerations();
        this.selected = scope.isAll() ? null : scope;
        this.required = pod.requiredNodes();
        this.requests = pod.requests();
    }

    List<String> reasonsAgainst(NodeInfo node) {
        if (required != null && namesOtherNodes(required, node)) {
            return NOT_NAMED;
        }
        if (node.isUnschedulable() && !Tolerations.tolerate(tolerations, CORDON)) {
            return UNSCHEDULABLE;
        }
        if (!node.taints().isEmpty() && NodeTerms.untolerated(tolerations, node, false) > 0) {
            return TAINTED;
        }
        return selected == null || selected.contains(node) ? List.of() : NOT_SELECTED;
    }

    /** Returns false if the pod would not fit even on the empty node. */
    boolean mayEverFit(NodeInfo node) {
        for (Map.Entry<String, Long> other : requests.others().entrySet()) {
            if (other.getValue() > node.allocatable().of(other.getKey())) {
                return false;
            }
        }
        return requests.cpu() <= node.allocatable().cpu()
                && requests.memory() <= node.allocatable().memory()
                && reasonsAgainst(node).isEmpty();
    }

    /** Returns true if each term requires two different node names. */
    static boolean hasConflictingNames(@Nullable NodeSelector required) {
        return required != null
                && !required.getNodeSelectorTerms().isEmpty()
                && required.getNodeSelectorTerms().stream()
                        .allMatch(term -> term.getMatchFields().size() > 1
                                && term.getMatchFields().stream()
                                                .filter(field -> "In".equals(field.getOperator()))
                                                .map(NodeSelectorRequirement::getValues)
                                                .distinct()
                                                .count()
                                        > 1);
    }

    /** Returns true if each required term names other nodes, as the term of a DaemonSet's pod does. */
    private static boolean namesOtherNodes(NodeSelector required, NodeInfo node) {
        for (NodeSelectorTerm term : required.getNodeSelectorTerms()) {
            boolean excludes = false;
            for (NodeSelectorRequirement field : term.getMatchFields()) {
                excludes |=
                        "In".equals(field.getOperator()) && !field.getValues().contains(node.name());
            }
            if (!excludes) {
                return false;
            }
        }
        return true;
    }
}
