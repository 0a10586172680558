package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.NodeScope;
import io.kvorum.scheduler.state.NodeTerms;
import io.kvorum.scheduler.state.Nodes;
import io.kvorum.scheduler.state.PodInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds by index the few nodes to which a node selector, a node affinity or a local volume restricts a pod. Without it, each pod
 * of a DaemonSet would test all nodes. Pure functions.
 */
final class Candidates {
    private Candidates() {}

    /** Returns a superset of the feasible nodes in search order, or nothing if no small set is known. */
    static List<NodeInfo> of(PodInfo pod, ClusterState cluster) {
        List<NodeInfo> found = matching(pod.requiredNodes(), cluster.nodes());
        for (Map.Entry<String, String> label :
                NodeScope.selectedBy(pod).labels().entrySet()) {
            found = fewer(found, cluster.nodes().withLabel(label.getKey(), label.getValue()));
        }
        for (PersistentVolume volume : VolumeFilters.boundVolumes(pod, cluster.volumes())) {
            found = fewer(found, matching(VolumeMatch.requiredNodes(volume).orElse(null), cluster.nodes()));
        }
        return found;
    }

    private static List<NodeInfo> fewer(List<NodeInfo> known, List<NodeInfo> other) {
        boolean isUsable = !other.isEmpty() && other.size() <= Nodes.MIN_SAMPLE;
        return isUsable && (known.isEmpty() || other.size() < known.size()) ? other : known;
    }

    private static List<NodeInfo> matching(@Nullable NodeSelector selector, Nodes nodes) {
        if (selector == null) {
            return List.of();
        }
        Set<NodeInfo> found = new TreeSet<>(Comparator.comparingInt(NodeInfo::position));
        for (NodeSelectorTerm term : selector.getNodeSelectorTerms()) {
            NodeSelectorRequirement field = NodeTerms.firstIn(term.getMatchFields());
            NodeSelectorRequirement required = field == null ? NodeTerms.firstIn(term.getMatchExpressions()) : field;
            if (required == null) {
                return List.of();
            }
            for (String value : required.getValues()) {
                List<NodeInfo> some = field == null
                        ? nodes.withLabel(required.getKey(), value)
                        : nodes.find(value).map(List::of).orElse(List.of());
                if (found.size() + some.size() > Nodes.MIN_SAMPLE) {
                    return List.of();
                }
                found.addAll(some);
            }
        }
        return List.copyOf(found);
    }
}
