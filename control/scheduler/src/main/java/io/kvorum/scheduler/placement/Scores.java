package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.NodeTerms;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.Resources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scores feasible nodes: each criterion gives 0 to 100, times its weight. A criterion that is equal for all nodes is left
 * out. Immutable.
 */
final class Scores {
    private static final long MOST = 100;
    private static final long MIB = 1024 * 1024;

    /** Outweighs only a small difference in load, because a node copies a missing image from another node within seconds. */
    private static final long ALL_IMAGES = 10;

    private final Scoring scoring;

    Scores(Scoring scoring) {
        this.scoring = scoring;
    }

    /** Returns one score per node, in the order given. */
    long[] of(
            PodInfo pod,
            List<TopologySpreadConstraint> spread,
            NodeInfo[] nodes,
            PodAffinities affinities,
            ClusterState cluster) {
        long[] total = resources(pod, nodes);
        addImageLocality(total, scoring.weight(Scoring.IMAGE_LOCALITY), pod, nodes);
        addRelative(total, -scoring.weight(Scoring.TAINT_TOLERATION), untolerated(pod, nodes));
        addRelative(total, scoring.weight(Scoring.NODE_AFFINITY), nodePreferences(pod, nodes));
        addStretched(total, scoring.weight(Scoring.POD_AFFINITY), affinities.preferences(nodes));
        long[] crowds = TopologySpread.crowds(pod, spread, nodes, cluster);
        addUncrowded(total, scoring.weight(Scoring.TOPOLOGY_SPREAD), crowds);
        addAllImages(total, scoring.weight(Scoring.IMAGE_LOCALITY), pod, nodes, crowds);
        return total;
    }

    private long[] resources(PodInfo pod, NodeInfo[] nodes) {
        long fit = scoring.weight(Scoring.RESOURCES_FIT);
        long balance = scoring.weight(Scoring.BALANCED_ALLOCATION);
        long[] scores = new long[nodes.length];
        for (int index = 0; index < nodes.length; index++) {
            scores[index] = fit * scoring.resources().score(pod.assumed(), nodes[index])
                    + balance * balanced(pod.requests(), nodes[index]);
        }
        return scores;
    }

    private static long balanced(Resources pod, NodeInfo node) {
        double cpu = share(node.allocatable().cpu(), node.requestedCpu() + pod.cpu());
        double memory = share(node.allocatable().memory(), node.requestedMemory() + pod.memory());
        return (long) ((1 - Math.abs(cpu - memory) / 2) * MOST);
    }

    private static double share(long capacity, long used) {
        return capacity == 0 || used > capacity ? 1 : (double) used / capacity;
    }

    /**
     * Adds the image locality score. An image's size is weighted by the share of nodes that have the image, so that replicas are not all
     * placed on the first node that pulled it.
     */
    private static void addImageLocality(long[] total, long weight, PodInfo pod, NodeInfo[] nodes) {
        List<Container> containers = pod.pod().getSpec().getContainers();
        long[] bytes = null;
        for (Container container : containers) {
            int owners = owners(container.getImage(), nodes);
            for (int index = 0; owners > 0 && index < nodes.length; index++) {
                bytes = bytes == null ? new long[nodes.length] : bytes;
                bytes[index] +=
                        nodes[index].imageBytes().getOrDefault(container.getImage(), 0L) * owners / nodes.length;
            }
        }
        long least = 23 * MIB;
        long most = 1000 * MIB * Math.max(1, containers.size());
        for (int index = 0; bytes != null && index < nodes.length; index++) {
            total[index] += weight * ((Math.clamp(bytes[index], least, most) - least) * MOST / (most - least));
        }
    }

    /** Favours the nodes that can start the pod at once, but only among the least crowded ones, so that replicas still spread. */
    private static void addAllImages(
            long[] total, long weight, PodInfo pod, NodeInfo[] nodes, long @Nullable [] crowds) {
        RequiredImages images = new RequiredImages(pod.pod());
        long least = crowds == null ? 0 : min(crowds);
        for (int index = 0; weight > 0 && index < nodes.length; index++) {
            if ((crowds == null || crowds[index] == least) && images.areOn(nodes[index])) {
                total[index] += weight * ALL_IMAGES;
            }
        }
    }

    private static int owners(String image, NodeInfo[] nodes) {
        int owners = 0;
        for (NodeInfo node : nodes) {
            owners += node.imageBytes().containsKey(image) ? 1 : 0;
        }
        return owners;
    }

    private static long @Nullable [] untolerated(PodInfo pod, NodeInfo[] nodes) {
        long[] counts = null;
        for (int index = 0; index < nodes.length; index++) {
            if (!nodes[index].taints().isEmpty()) {
                counts = counts == null ? new long[nodes.length] : counts;
                counts[index] = NodeTerms.untolerated(pod.pod().getSpec().getTolerations(), nodes[index], true);
            }
        }
        return counts;
    }

    private static long @Nullable [] nodePreferences(PodInfo pod, NodeInfo[] nodes) {
        NodeAffinity affinity = pod.nodeAffinity();
        if (affinity == null) {
            return null;
        }
        long[] weights = new long[nodes.length];
        for (PreferredSchedulingTerm term : affinity.getPreferredDuringSchedulingIgnoredDuringExecution()) {
            for (int index = 0; index < nodes.length; index++) {
                weights[index] += NodeTerms.matches(term.getPreference(), nodes[index]) ? term.getWeight() : 0;
            }
        }
        return weights;
    }

    /** Scales the values so that the highest is 100, and adds them to the totals with this weight. */
    private static void addRelative(long[] total, long weight, long @Nullable [] values) {
        long most = values == null ? 0 : max(values);
        for (int index = 0; values != null && most > 0 && index < total.length; index++) {
            total[index] += weight * (values[index] * MOST / most);
        }
    }

    /** Scales the values so that the lowest is 0 and the highest is 100, and adds them to the totals with this weight. */
    private static void addStretched(long[] total, long weight, long @Nullable [] values) {
        if (values == null) {
            return;
        }
        long least = min(values);
        long most = max(values);
        for (int index = 0; most > least && index < total.length; index++) {
            total[index] += weight * ((values[index] - least) * MOST / (most - least));
        }
    }

    /**
     * Adds the topology spread score, which prefers nodes with fewer matching pods in their domains. The first replicas matter most: one
     * replica against none outweighs any difference in load, whereas eleven against ten has almost no effect.
     */
    private static void addUncrowded(long[] total, long weight, long @Nullable [] crowds) {
        if (crowds == null) {
            return;
        }
        long least = min(crowds);
        long most = max(crowds);
        for (int index = 0; most > least && index < total.length; index++) {
            total[index] += weight * (crowds[index] == least ? MOST : (most + least - crowds[index]) * MOST / most);
        }
    }

    private static long min(long[] values) {
        long least = Long.MAX_VALUE;
        for (long value : values) {
            least = Math.min(least, value);
        }
        return least;
    }

    private static long max(long[] values) {
        long most = Long.MIN_VALUE;
        for (long value : values) {
            most = Math.max(most, value);
        }
        return most;
    }
}
