package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.kvorum.client.LabelSelectors;
import io.kvorum.client.PodState;
import io.kvorum.client.Tolerations;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Topology spread constraints. Pure functions of the view. */
final class Spread {
    static final String SKEWED = "node(s) didn't match pod topology spread constraints";

    private Spread() {}

    static List<String> reasonsAgainst(PodView pod, NodeView node, ClusterView cluster) {
        for (TopologySpreadConstraint constraint : pod.pod().getSpec().getTopologySpreadConstraints()) {
            if (!"DoNotSchedule".equals(constraint.getWhenUnsatisfiable())) {
                continue;
            }
            String domain = node.labels().get(constraint.getTopologyKey());
            if (domain == null) {
                return List.of("node(s) didn't match pod topology spread constraints (missing required label)");
            }
            Map<String, Integer> counts = counts(constraint, pod, cluster);
            int domainsWanted = constraint.getMinDomains() == null ? 1 : constraint.getMinDomains();
            int least = counts.size() < domainsWanted
                    ? 0
                    : counts.values().stream().mapToInt(Integer::intValue).min().orElse(0);
            int self = isCounted(constraint, pod, pod) ? 1 : 0;
            if (counts.getOrDefault(domain, 0) + self - least > constraint.getMaxSkew()) {
                return List.of(SKEWED);
            }
        }
        return List.of();
    }

    /** For each node, how many alike its domains hold already, over all soft constraints: fewer is better. */
    static long[] crowds(PodView pod, List<NodeView> nodes, ClusterView cluster) {
        boolean isDefault = pod.pod().getSpec().getTopologySpreadConstraints().isEmpty();
        long[] crowds = new long[nodes.size()];
        for (TopologySpreadConstraint constraint : pod.spread()) {
            if ("ScheduleAnyway".equals(constraint.getWhenUnsatisfiable())) {
                Map<String, Integer> counts = counts(constraint, pod, cluster);
                int most = counts.values().stream()
                        .mapToInt(Integer::intValue)
                        .max()
                        .orElse(0);
                int outside = isDefault ? 0 : most + 1; // who asks for zones wants none without one
                Arrays.setAll(crowds, index -> {
                    String domain = nodes.get(index).labels().get(constraint.getTopologyKey());
                    return crowds[index] + (domain == null ? outside : counts.getOrDefault(domain, 0));
                });
            }
        }
        return crowds;
    }

    private static Map<String, Integer> counts(TopologySpreadConstraint constraint, PodView pod, ClusterView cluster) {
        Map<String, Integer> counts = new TreeMap<>();
        for (NodeView node : cluster.nodes()) {
            String domain = node.labels().get(constraint.getTopologyKey());
            if (domain != null && isEligible(constraint, pod, node)) {
                int alike = (int) node.pods().stream()
                        .filter(other -> !PodState.isDeleting(other.pod()))
                        .filter(other -> isCounted(constraint, pod, other))
                        .count();
                counts.merge(domain, alike, Integer::sum);
            }
        }
        return counts;
    }

    private static boolean isEligible(TopologySpreadConstraint constraint, PodView pod, NodeView node) {
        boolean affinity = "Ignore".equals(constraint.getNodeAffinityPolicy())
                || Filters.nodeAffinity(pod, node).isEmpty();
        boolean taints = !"Honor".equals(constraint.getNodeTaintsPolicy())
                || node.taints().stream()
                        .filter(taint -> !"PreferNoSchedule".equals(taint.getEffect()))
                        .allMatch(taint ->
                                Tolerations.tolerate(pod.pod().getSpec().getTolerations(), taint));
        boolean hasAllKeys = pod.pod().getSpec().getTopologySpreadConstraints().stream()
                .filter(other -> Objects.equals(other.getWhenUnsatisfiable(), constraint.getWhenUnsatisfiable()))
                .allMatch(other -> node.labels().containsKey(other.getTopologyKey()));
        return affinity && taints && hasAllKeys;
    }

    private static boolean isCounted(TopologySpreadConstraint constraint, PodView pod, PodView other) {
        return pod.namespace().equals(other.namespace())
                && LabelSelectors.matches(constraint.getLabelSelector(), other.labels())
                && Terms.agree(constraint.getMatchLabelKeys(), pod, other);
    }
}
