package io.kvorum.status.forecast;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.kvorum.scheduler.placement.WhatIf;
import io.kvorum.scheduler.placement.WhatIf.Replacement;
import io.kvorum.scheduler.state.Resources;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a pod gets a node, whatever the order in which the scheduler sees its rivals and whichever nodes it picks for them. It
 * searches for a placement of the rivals that leaves the pod without a node. Single-use.
 */
final class RoomSearch {
    /** Beyond this, the search assumes that the scheduler does not find a worse placement either. */
    private static final int MAX_STEPS = 2000;
    /** The number of nodes that the search tries for each pod. */
    private static final int MAX_NODES = 5;

    private static final Comparator<Displaced> LARGEST_FIRST = Comparator.comparing(
            (Displaced rival) -> Resources.requestedBy(rival.pod()),
            Comparator.comparingLong(Resources::cpu)
                    .thenComparingLong(Resources::memory)
                    .reversed());

    private final WhatIf cluster;
    private final Displaced pod;
    private final Predicate<String> allowed;
    private final List<Replacement> omitted = new ArrayList<>();
    private int steps;

    /**
     * A pod of the failed host.
     *
     * @param isWide true if its constraints span several nodes, as with an anti-affinity by zone
     */
    record Displaced(Pod pod, Replacement replacement, boolean isWide) {
        static Displaced of(Pod pod, WhatIf cluster) {
            Stream<String> antiAffinity = Stream.ofNullable(pod.getSpec().getAffinity())
                    .flatMap(affinity -> Stream.ofNullable(affinity.getPodAntiAffinity()))
                    .flatMap(terms -> terms.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
                    .map(PodAffinityTerm::getTopologyKey);
            Stream<String> spread = pod.getSpec().getTopologySpreadConstraints().stream()
                    .filter(constraint -> "DoNotSchedule".equals(constraint.getWhenUnsatisfiable()))
                    .map(TopologySpreadConstraint::getTopologyKey);
            boolean isWide = Stream.concat(antiAffinity, spread).anyMatch(key -> !"kubernetes.io/hostname".equals(key));
            return new Displaced(pod, cluster.replacementOf(pod), isWide);
        }

        String uid() {
            return pod.getMetadata().getUid();
        }

        boolean followsOtherPods() {
            Affinity affinity = pod.getSpec().getAffinity();
            return affinity != null && affinity.getPodAffinity() != null;
        }
    }

    RoomSearch(WhatIf cluster, Displaced pod, Predicate<String> allowed) {
        this.cluster = cluster;
        this.pod = pod;
        this.allowed = allowed;
    }

    boolean alwaysFits(List<Displaced> rivals) {
        // Each rival can block only one node, unless a constraint is wide.
        boolean isNarrow = !pod.isWide() && rivals.stream().noneMatch(Displaced::isWide);
        List<String> nodes = nodes(Math.max(MAX_NODES, rivals.size() + 1));
        if ((isNarrow && nodes.size() > rivals.size()) || nodes.stream().anyMatch(node -> fitsBeside(rivals, node))) {
            return true;
        }
        // With the most harmful rivals first, a branch ends as soon as the pod fits beside all the remaining ones.
        List<String> first = nodes.subList(0, Math.min(nodes.size(), MAX_NODES));
        Map<Boolean, List<Displaced>> byHarm = rivals.stream()
                .sorted(LARGEST_FIRST)
                .collect(Collectors.partitioningBy(
                        rival -> first.stream().allMatch(node -> fitsBeside(List.of(rival), node))));
        return fitsAfter(byHarm.values().stream().flatMap(List::stream).toList());
    }

    private boolean fitsAfter(List<Displaced> rivals) {
        List<String> nodes = nodes(MAX_NODES);
        if (nodes.stream().anyMatch(node -> fitsBeside(rivals, node))) {
            return true;
        }
        if (++steps > MAX_STEPS || (nodes.isEmpty() && !pod.followsOtherPods())) {
            return !nodes.isEmpty();
        }
        for (Displaced next : rivals) {
            List<String> targets = cluster.nodesFor(next.replacement(), _ -> true, MAX_NODES);
            if (!targets.isEmpty() || !next.followsOtherPods()) {
                return fitsAfter(next, targets, without(rivals, next));
            }
        }
        // The scheduler would still place a rival that this branch has left out, and another branch covers that
        // outcome.
        return !nodes.isEmpty()
                || omitted.stream()
                        .anyMatch(
                                rival -> !cluster.nodesFor(rival, _ -> true, 1).isEmpty());
    }

    /** Tries the next rival on each of its nodes, and on none, because later rivals may take those nodes first. */
    private boolean fitsAfter(Displaced next, List<String> targets, List<Displaced> rest) {
        for (String node : targets) {
            if (!cluster.with(List.of(next.replacement()), node, () -> fitsAfter(rest))) {
                return false;
            }
        }
        omitted.add(next.replacement());
        boolean fits = fitsAfter(rest);
        omitted.removeLast();
        return fits;
    }

    private boolean fitsBeside(List<Displaced> rivals, String node) {
        return cluster.with(
                rivals.stream().map(Displaced::replacement).toList(),
                node,
                () -> !cluster.nodesFor(pod.replacement(), node::equals, 1).isEmpty());
    }

    static List<Displaced> without(List<Displaced> pods, Displaced left) {
        return pods.stream().filter(other -> !other.uid().equals(left.uid())).toList();
    }

    private List<String> nodes(int limit) {
        return cluster.nodesFor(pod.replacement(), allowed, limit);
    }
}
