package io.kvorum.scheduler.placement;

import io.kvorum.client.objects.PodState;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.Nodes;
import io.kvorum.scheduler.state.PodInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The pods of lower priority to delete from a node so that a pod fits there.
 *
 * @param broken the number of victims that violate a PodDisruptionBudget
 */
public record Preemption(String node, List<PodInfo> victims, long broken) {
    private static final Comparator<PodInfo> MAX_IMPORTANT_FIRST =
            Comparator.comparingInt(PodInfo::priority).reversed().thenComparing(PodInfo::startTime);
    private static final Comparator<Preemption> MILDEST = Comparator.comparingLong(Preemption::broken)
            .thenComparingInt(choice ->
                    choice.victims.stream().mapToInt(PodInfo::priority).max().orElse(Integer.MIN_VALUE))
            .thenComparingLong(choice -> choice.victims.stream()
                    .mapToLong(victim -> (long) victim.priority() + Integer.MAX_VALUE)
                    .sum())
            .thenComparingInt(choice -> choice.victims.size())
            .thenComparing(
                    choice -> choice.victims.stream()
                            .min(MAX_IMPORTANT_FIRST)
                            .orElseThrow()
                            .startTime(),
                    Comparator.reverseOrder())
            .thenComparing(Preemption::node);

    /** A large cluster is searched until this percentage of its nodes are candidates, as upstream does. */
    private static final int CANDIDATE_PERCENTAGE = 10;

    private static final List<String> NOT_HELPFUL = List.of("Preemption is not helpful for scheduling");
    private static final List<String> NO_VICTIMS = List.of("No preemption victims found for incoming pod");

    /** Chooses the node with the least important victims; empty if removing all pods of lower priority would not help. */
    public static Optional<Preemption> choose(
            PodInfo pod, ClusterState cluster, Supplier<DisruptionBudgets> budgets, RandomGenerator random) {
        NodeInfo[] nodes = cluster.nodes().inOrder();
        if ("Never".equals(pod.pod().getSpec().getPreemptionPolicy())
                || !hasPodBelow(pod, nodes)
                || isMakingSpace(pod, cluster)) {
            return Optional.empty();
        }
        DisruptionBudgets known = budgets.get();
        NodeFilters filters = new NodeFilters(pod);
        int wanted = Math.max(Nodes.MIN_SAMPLE, nodes.length * CANDIDATE_PERCENTAGE / 100);
        int start = nodes.length > wanted ? random.nextInt(nodes.length) : 0;
        int candidates = 0;
        Preemption best = null;
        for (int step = 0; step < nodes.length && (best == null || best.broken > 0 || candidates < wanted); step++) {
            NodeInfo node = nodes[(start + step) % nodes.length];
            Preemption choice =
                    node.hasPodBelow(pod.priority()) && filters.mayEverFit(node) ? on(pod, node, cluster, known) : null;
            if (choice != null) {
                candidates++;
                best = best == null || MILDEST.compare(choice, best) < 0 ? choice : best;
            }
        }
        return Optional.ofNullable(best);
    }

    private static boolean hasPodBelow(PodInfo pod, NodeInfo[] nodes) {
        int priority = pod.priority();
        for (NodeInfo node : nodes) {
            if (node.hasPodBelow(priority)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true while the victims of an earlier preemption are terminating. No further victims are chosen during that time. */
    public static boolean isMakingSpace(PodInfo pod, ClusterState cluster) {
        return pod.nominatedNode().flatMap(cluster.nodes()::find).stream()
                .flatMap(node -> node.pods().stream())
                .anyMatch(other -> other.priority() < pod.priority() && PodState.isDeleting(other.pod()));
    }

    /** Returns upstream's message for why {@link #choose} found no victims. */
    public static String explain(PodInfo pod, ClusterState cluster) {
        if ("Never".equals(pod.pod().getSpec().getPreemptionPolicy())) {
            return "not eligible due to preemptionPolicy=Never.";
        }
        if (isMakingSpace(pod, cluster)) {
            return "not eligible due to a terminating pod on the nominated node.";
        }
        Filters filters = new Filters(pod, cluster);
        Rejections rejections = new Rejections();
        for (NodeInfo node : cluster.nodes().inOrder()) {
            if (!filters.mayPreemptionHelp(node, filters.reasonsAgainst(node))) {
                rejections.add(NOT_HELPFUL);
            } else if (!node.hasPodBelow(pod.priority())) {
                rejections.add(NO_VICTIMS);
            } else {
                rejections.add(
                        cluster.without(lesser(pod, node), () -> new Filters(pod, cluster).reasonsAgainst(node)));
            }
        }
        return new Placement.Nowhere(cluster.nodes().size(), rejections.counts(), List.of()).message();
    }

    private static List<PodInfo> lesser(PodInfo pod, NodeInfo node) {
        List<PodInfo> lesser = new ArrayList<>();
        for (PodInfo other : node.pods()) {
            if (other.priority() < pod.priority()) {
                lesser.add(other);
            }
        }
        return lesser;
    }

    /** Spares the pods that a budget protects first, and among equals the most important ones. */
    private static @Nullable Preemption on(
            PodInfo pod, NodeInfo node, ClusterState cluster, DisruptionBudgets budgets) {
        List<PodInfo> lesser = lesser(pod, node);
        lesser.sort(MAX_IMPORTANT_FIRST);
        Set<String> isProtected = budgets.broken(lesser);
        lesser.sort(Comparator.comparing(each -> !isProtected.contains(each.uid())));
        List<PodInfo> victims = cluster.fewestToRemove(
                lesser, () -> new Filters(pod, cluster).reasonsAgainst(node).isEmpty());
        long broken = victims.stream()
                .filter(each -> isProtected.contains(each.uid()))
                .count();
        return victims.isEmpty() ? null : new Preemption(node.name(), victims, broken);
    }
}
