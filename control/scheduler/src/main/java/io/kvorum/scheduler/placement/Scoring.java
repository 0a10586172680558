package io.kvorum.scheduler.placement;

import java.util.Map;

/**
 * The weights of the score plugins, and the strategy of NodeResourcesFit. Immutable.
 *
 * @param weights a plugin without an entry is disabled
 */
public record Scoring(Map<String, Integer> weights, ResourceScoring resources) {
    public static final String RESOURCES_FIT = "NodeResourcesFit";
    public static final String BALANCED_ALLOCATION = "NodeResourcesBalancedAllocation";
    public static final String IMAGE_LOCALITY = "ImageLocality";
    public static final String TOPOLOGY_SPREAD = "PodTopologySpread";
    static final String TAINT_TOLERATION = "TaintToleration";
    static final String NODE_AFFINITY = "NodeAffinity";
    static final String POD_AFFINITY = "InterPodAffinity";

    public static final Scoring DEFAULT = new Scoring(
            Map.of(
                    RESOURCES_FIT,
                    1,
                    BALANCED_ALLOCATION,
                    1,
                    IMAGE_LOCALITY,
                    1,
                    TOPOLOGY_SPREAD,
                    2,
                    TAINT_TOLERATION,
                    3,
                    NODE_AFFINITY,
                    2,
                    POD_AFFINITY,
                    2),
            ResourceScoring.DEFAULT);

    /** Only the preferences that pods and nodes state. */
    static final Scoring PREFERENCES =
            new Scoring(Map.of(TAINT_TOLERATION, 3, NODE_AFFINITY, 2, POD_AFFINITY, 2), ResourceScoring.DEFAULT);

    public Scoring {
        weights = Map.copyOf(weights);
    }

    long weight(String plugin) {
        return weights.getOrDefault(plugin, 0);
    }
}
