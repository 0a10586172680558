package io.kvorum.scheduler;

import io.kvorum.client.PodState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which less important pods could make room for a more important one, and how many of them a PodDisruptionBudget would keep.
 * A pure choice.
 */
record Preemption(String node, List<PodView> victims, long broken) {
    private static final Comparator<PodView> MOST_IMPORTANT_FIRST =
            Comparator.comparingInt(PodView::priority).reversed().thenComparing(PodView::startTime);
    private static final Comparator<Preemption> MILDEST = Comparator.comparingLong(Preemption::broken)
            .thenComparingInt(choice ->
                    choice.victims.stream().mapToInt(PodView::priority).max().orElse(Integer.MIN_VALUE))
            .thenComparingLong(choice -> choice.victims.stream()
                    .mapToLong(victim -> (long) victim.priority() + Integer.MAX_VALUE)
                    .sum())
            .thenComparingInt(choice -> choice.victims.size())
            .thenComparing(
                    choice -> choice.victims.stream()
                            .min(MOST_IMPORTANT_FIRST)
                            .orElseThrow()
                            .startTime(),
                    Comparator.reverseOrder())
            .thenComparing(Preemption::node);

    /** The node whose loss is the mildest; empty when even the loss of all lesser pods would not help. */
    static Optional<Preemption> choose(PodView pod, ClusterView cluster, DisruptionBudgets budgets) {
        if ("Never".equals(pod.pod().getSpec().getPreemptionPolicy()) || isMakingRoom(pod, cluster)) {
            return Optional.empty();
        }
        return cluster.nodes().stream()
                .flatMap(node -> on(pod, node, cluster, budgets).stream())
                .min(MILDEST);
    }

    /** Victims of an earlier choice are still on their way out: wait for them instead of choosing more. */
    static boolean isMakingRoom(PodView pod, ClusterView cluster) {
        return cluster.nodes().stream()
                .filter(node -> pod.nominatedNode().filter(node.name()::equals).isPresent())
                .flatMap(node -> node.pods().stream())
                .anyMatch(other -> other.priority() < pod.priority() && PodState.isDeleting(other.pod()));
    }

    /** Why {@link #choose} found no victims, in upstream's words. */
    static String explain(PodView pod, ClusterView cluster) {
        if ("Never".equals(pod.pod().getSpec().getPreemptionPolicy())) {
            return "not eligible due to preemptionPolicy=Never.";
        }
        if (isMakingRoom(pod, cluster)) {
            return "not eligible due to a terminating pod on the nominated node.";
        }
        Map<String, Integer> reasons = new TreeMap<>();
        cluster.nodes()
                .forEach(node -> explain(pod, node, cluster).forEach(reason -> reasons.merge(reason, 1, Integer::sum)));
        return new Placement.Nowhere(cluster.nodes().size(), reasons, List.of()).message();
    }

    private static List<String> explain(PodView pod, NodeView node, ClusterView cluster) {
        if (!Filters.mayPreemptionHelp(pod, node, Filters.reasonsAgainst(pod, node, cluster))) {
            return List.of("Preemption is not helpful for scheduling");
        }
        List<PodView> lesser = lesser(pod, node);
        if (lesser.isEmpty()) {
            return List.of("No preemption victims found for incoming pod");
        }
        NodeView freed = node.without(lesser);
        return Filters.reasonsAgainst(pod, freed, cluster.with(freed));
    }

    private static List<PodView> lesser(PodView pod, NodeView node) {
        return node.pods().stream()
                .filter(other -> other.priority() < pod.priority())
                .sorted(MOST_IMPORTANT_FIRST)
                .toList();
    }

    private static Optional<Preemption> on(PodView pod, NodeView node, ClusterView cluster, DisruptionBudgets budgets) {
        List<PodView> lesser = lesser(pod, node);

        if (lesser.isEmpty() || !fits(pod, node.without(lesser), cluster)) {
            return Optional.empty();
        }
        Set<String> isProtected = budgets.broken(lesser);
        List<PodView> victims = new ArrayList<>(lesser);
        List<PodView> protectedFirst = Stream.of(true, false)
                .flatMap(first -> lesser.stream().filter(each -> isProtected.contains(each.uid()) == first))
                .toList();
        for (PodView spared : protectedFirst) { // and the most important of them: spare whom we can
            victims.remove(spared);
            if (!fits(pod, node.without(victims), cluster)) {
                victims.add(spared);
            }
        }
        long broken = victims.stream()
                .filter(each -> isProtected.contains(each.uid()))
                .count();
        return victims.isEmpty() ? Optional.empty() : Optional.of(new Preemption(node.name(), victims, broken));
    }

    private static boolean fits(PodView pod, NodeView node, ClusterView cluster) {
        return Filters.reasonsAgainst(pod, node, cluster.with(node)).isEmpty();
    }
}
