package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.kvorum.client.LabelSelectors;
import io.kvorum.client.LoadBalancerPorts;
import io.kvorum.client.Tolerations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Why a pod cannot run on a node, in upstream's words. Pure functions of the view. */
final class Filters {
    /** One rule; an empty answer means the node will do. */
    @FunctionalInterface
    interface Filter {
        List<String> reasonsAgainst(PodView pod, NodeView node, ClusterView cluster);
    }

    private static final String TOO_MANY_PODS = "Too many pods";
    private static final String INSUFFICIENT = "Insufficient ";
    private static final String NO_FREE_PORTS = "node(s) didn't have free ports for the requested pod ports";

    private static final List<Filter> ALL = List.of(
            (pod, node, cluster) -> namedNodes(pod, node),
            (pod, node, cluster) -> unschedulable(pod, node),
            (pod, node, cluster) -> nodeName(pod, node),
            (pod, node, cluster) -> taints(pod, node),
            (pod, node, cluster) -> nodeAffinity(pod, node),
            (pod, node, cluster) -> hostPorts(pod, node),
            (pod, node, cluster) -> fit(pod, node),
            VolumeFilters::reasonsAgainst,
            NetworkDisks::reasonsAgainst,
            DriverLimits::reasonsAgainst,
            Spread::reasonsAgainst,
            PodAffinities::reasonsAgainst,
            ResourceClaimFilters::reasonsAgainst);

    /** The reasons that the removal of pods can eliminate, besides insufficient resources. */
    private static final Set<String> CAUSED_BY_PODS = Set.of(
            TOO_MANY_PODS,
            NO_FREE_PORTS,
            VolumeFilters.CLAIM_IN_USE,
            NetworkDisks.IN_USE,
            DriverLimits.EXCEEDED,
            Spread.SKEWED,
            PodAffinities.ANTI_AFFINITY,
            PodAffinities.EXISTING_ANTI_AFFINITY);

    private Filters() {}

    /** False if the pod would not fit for these reasons even on the empty node. */
    static boolean mayPreemptionHelp(PodView pod, NodeView node, List<String> reasons) {
        return reasons.stream().allMatch(reason -> {
            if (!reason.startsWith(INSUFFICIENT)) {
                return CAUSED_BY_PODS.contains(reason);
            }
            String resource = reason.substring(INSUFFICIENT.length());
            return pod.requests().of(resource) <= node.allocatable().of(resource);
        });
    }

    /** A node must do as it is, and also when the pods are there for which others make room on it. */
    static List<String> reasonsAgainst(PodView pod, NodeView node, ClusterView cluster) {
        List<String> reasons = firstAgainst(pod, node, cluster);
        List<PodView> expected = cluster.nominated().stream()
                .filter(other ->
                        other.nominatedNode().filter(node.name()::equals).isPresent())
                .filter(other ->
                        other.priority() >= pod.priority() && !other.uid().equals(pod.uid()))
                .toList();
        if (!reasons.isEmpty() || expected.isEmpty()) {
            return reasons;
        }
        NodeView promised = node;
        for (PodView other : expected) {
            promised = promised.with(other);
        }
        return firstAgainst(pod, promised, cluster.with(promised));
    }

    /** The first failing rule's reasons; later rules are not asked. */
    private static List<String> firstAgainst(PodView pod, NodeView node, ClusterView cluster) {
        for (Filter filter : ALL) {
            List<String> reasons = filter.reasonsAgainst(pod, node, cluster);
            if (!reasons.isEmpty()) {
                return reasons;
            }
        }
        return List.of();
    }

    /** Excludes the other nodes first if each required term names its node, as those of a DaemonSet's pods do. */
    private static List<String> namedNodes(PodView pod, NodeView node) {
        boolean isExcluded = requiredTerms(pod)
                .filter(required -> required.getNodeSelectorTerms().stream()
                        .allMatch(term -> term.getMatchFields().stream()
                                .anyMatch(field -> "In".equals(field.getOperator())
                                        && !field.getValues().contains(node.name()))))
                .isPresent();
        return isExcluded ? List.of("node(s) didn't satisfy plugin(s) [NodeAffinity]") : List.of();
    }

    private static Optional<NodeSelector> requiredTerms(PodView pod) {
        return pod.affinity()
                .map(affinity -> affinity.getNodeAffinity())
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution);
    }

    private static List<String> unschedulable(PodView pod, NodeView node) {
        Taint cordon = new TaintBuilder()
                .withKey("node.kubernetes.io/unschedulable")
                .withEffect("NoSchedule")
                .build();
        boolean fits = !node.isUnschedulable()
                || Tolerations.tolerate(pod.pod().getSpec().getTolerations(), cordon);
        return fits ? List.of() : List.of("node(s) were unschedulable");
    }

    private static List<String> nodeName(PodView pod, NodeView node) {
        String wanted = pod.pod().getSpec().getNodeName();
        boolean fits = wanted == null || wanted.isEmpty() || wanted.equals(node.name());
        return fits ? List.of() : List.of("node(s) didn't match the requested node name");
    }

    private static List<String> taints(PodView pod, NodeView node) {
        return node.taints().stream()
                .filter(taint -> !"PreferNoSchedule".equals(taint.getEffect()))
                .filter(taint -> !Tolerations.tolerate(pod.pod().getSpec().getTolerations(), taint))
                .findFirst()
                .map(_ -> List.of("node(s) had untolerated taint(s)"))
                .orElse(List.of());
    }

    static List<String> nodeAffinity(PodView pod, NodeView node) {
        return matchesSelector(pod, node) && matchesAffinity(pod, node)
                ? List.of()
                : List.of("node(s) didn't match Pod's node affinity/selector");
    }

    private static boolean matchesSelector(PodView pod, NodeView node) {
        return LabelSelectors.matches(pod.pod().getSpec().getNodeSelector(), node.labels());
    }

    private static boolean matchesAffinity(PodView pod, NodeView node) {
        Optional<NodeSelector> required = requiredTerms(pod);

        return required.isEmpty()
                || required.get().getNodeSelectorTerms().stream().anyMatch(term -> Terms.matches(term, node));
    }

    private static List<String> hostPorts(PodView pod, NodeView node) {
        boolean collides = pod.hostPorts().stream()
                .anyMatch(wanted -> LoadBalancerPorts.of(node.node())
                                .contains(LoadBalancerPorts.entry(wanted.protocol(), wanted.number()))
                        || node.pods().stream()
                                .flatMap(other -> other.hostPorts().stream())
                                .anyMatch(wanted::collidesWith));
        return collides ? List.of(NO_FREE_PORTS) : List.of();
    }

    private static List<String> fit(PodView pod, NodeView node) {
        List<String> reasons = new ArrayList<>();
        if (node.pods().size() + 1 > node.allocatable().of("pods")) {
            reasons.add(TOO_MANY_PODS);
        }
        pod.requests().amounts().forEach((name, wanted) -> {
            long free = node.allocatable().of(name) - node.requested().of(name);
            if (wanted > 0 && wanted > free) {
                reasons.add(INSUFFICIENT + name);
            }
        });
        return reasons;
    }
}
