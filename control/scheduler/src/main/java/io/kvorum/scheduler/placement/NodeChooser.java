package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.Nodes;
import io.kvorum.scheduler.state.PodInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Chooses the node for a pod. In a large cluster the search stops after a sample of feasible nodes, and the next search continues
 * from there. Not thread-safe.
 */
public final class NodeChooser {
    private static final int MAX_PERCENTAGE = 50;
    private static final int MIN_PERCENTAGE = 5;
    private static final int NODES_PER_PERCENT = 125;

    private final ClusterState cluster;
    private final RandomGenerator random;
    private int nextPosition;

    /** @param random chooses among nodes with equal scores */
    public NodeChooser(ClusterState cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Returns the number of feasible nodes to score, by upstream's default for percentageOfNodesToScore. */
    public static int sampleSize(int nodes) {
        int percentage = Math.max(MIN_PERCENTAGE, MAX_PERCENTAGE - nodes / NODES_PER_PERCENT);
        return Math.min(nodes, Math.max(Nodes.MIN_SAMPLE, nodes * percentage / 100));
    }

    /** @param spread the pod's own topology spread constraints, or the default ones if it has none */
    public Placement choose(PodInfo pod, List<TopologySpreadConstraint> spread, Scoring scoring) {
        NodeInfo[] nodes = cluster.nodes().inOrder();
        if (nodes.length == 0) {
            return new Placement.Nowhere(0, Map.of(), VolumeFilters.whereabouts(pod, cluster));
        }
        boolean hasDevices = !pod.pod().getSpec().getResourceClaims().isEmpty();
        Optional<String> obstacle = obstacle(pod);
        if (obstacle.isEmpty() && hasDevices) {
            obstacle = ResourceClaimFilters.obstacle(pod, cluster);
        }
        if (obstacle.isPresent()) {
            return new Placement.Blocked(nodes.length, obstacle.get());
        }
        Filters filters = new Filters(pod, cluster);
        Rejections rejections = new Rejections();
        NodeInfo[] feasible = pod.isReplacement() ? feasibleWithImages(pod, nodes, filters) : new NodeInfo[0];
        if (feasible.length == 0) {
            feasible = feasibleCandidates(pod, filters);
        }
        if (feasible.length == 0) {
            feasible = sample(nodes, filters, rejections);
        }
        if (feasible.length == 0) {
            return new Placement.Nowhere(nodes.length, rejections.counts(), VolumeFilters.whereabouts(pod, cluster));
        }
        NodeInfo winner = feasible.length == 1
                ? feasible[0]
                : best(feasible, new Scores(scoring).of(pod, spread, feasible, filters.affinities(), cluster));
        return new Placement.On(
                winner.name(),
                hasDevices ? ResourceClaimFilters.allocate(pod, winner, cluster).orElseThrow() : Map.of());
    }

    /** Returns upstream's message for a node affinity or a PersistentVolumeClaim that excludes all nodes. */
    public Optional<String> obstacle(PodInfo pod) {
        return NodeFilters.hasConflictingNames(pod.requiredNodes())
                ? Optional.of("pod affinity terms conflict")
                : VolumeFilters.obstacle(pod, cluster);
    }

    /** Searches all nodes, because in a large cluster a sample may miss the few that have the images. */
    private NodeInfo[] feasibleWithImages(PodInfo pod, NodeInfo[] nodes, Filters filters) {
        NodeInfo[] holders = Arrays.stream(nodes)
                .filter(new RequiredImages(pod.pod())::areOn)
                .toArray(NodeInfo[]::new);
        return holders.length == 0 ? holders : sample(holders, filters, new Rejections());
    }

    /** Returns the feasible nodes among the few nodes to which the pod or its volumes are restricted, if there is such a restriction. */
    private NodeInfo[] feasibleCandidates(PodInfo pod, Filters filters) {
        List<NodeInfo> feasible = new ArrayList<>();
        for (NodeInfo node : Candidates.of(pod, cluster)) {
            if (filters.reasonsAgainst(node).isEmpty()) {
                feasible.add(node);
            }
        }
        return feasible.toArray(new NodeInfo[0]);
    }

    /** Returns a sample of the feasible nodes. If no node is feasible, {@code rejections} covers all nodes. */
    private NodeInfo[] sample(NodeInfo[] nodes, Filters filters, Rejections rejections) {
        NodeInfo[] feasible = new NodeInfo[sampleSize(nodes.length)];
        int position = feasible.length == nodes.length ? 0 : nextPosition % nodes.length;
        int found = 0;
        for (int step = 0; step < nodes.length && found < feasible.length; step++) {
            List<String> reasons = filters.reasonsAgainst(nodes[position]);
            if (reasons.isEmpty()) {
                feasible[found++] = nodes[position];
            } else if (found == 0) {
                rejections.add(reasons);
            }
            position = position + 1 == nodes.length ? 0 : position + 1;
        }
        nextPosition = position;
        return found == feasible.length ? feasible : Arrays.copyOf(feasible, found);
    }

    private NodeInfo best(NodeInfo[] nodes, long[] scores) {
        long best = Long.MIN_VALUE;
        int winners = 0;
        for (long score : scores) {
            winners = score > best ? 1 : winners + (score == best ? 1 : 0);
            best = Math.max(best, score);
        }
        int index = -1;
        for (int left = random.nextInt(winners); left >= 0; left -= scores[index] == best ? 1 : 0) {
            index++;
        }
        return nodes[index];
    }
}
