package io.kvorum.scheduler.placement;

import io.kvorum.scheduler.state.AffinityTerm;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.DomainCounts;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.NodeScope;
import io.kvorum.scheduler.state.PlacedTerms;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.PodSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The filter and score of inter-pod affinity, prepared for one pod. Valid until the cluster state changes. */
final class PodAffinities {
    static final String EXISTING_ANTI_AFFINITY = "node(s) didn't satisfy existing pods anti-affinity rules";
    static final String ANTI_AFFINITY = "node(s) didn't match pod anti-affinity rules";

    private static final List<String> NOT_NEAR = List.of("node(s) didn't match pod affinity rules");

    private final PodInfo pod;
    private final ClusterState cluster;
    private final List<AffinityTerm> own;
    private final List<PlacedTerms.Placed> ofOthers;

    PodAffinities(PodInfo pod, ClusterState cluster) {
        this.pod = pod;
        this.cluster = cluster;
        this.own = AffinityTerm.of(pod);
        this.ofOthers = cluster.termsSelecting(pod);
    }

    void addTo(List<Filters.Filter> filters) {
        PodSelector required = AffinityTerm.requiredPods(own);
        for (AffinityTerm term : own) {
            if (required != null && term.kind() == AffinityTerm.Kind.REQUIRED_AFFINITY) {
                filters.add(near(required, term.topologyKey()));
            }
        }
        for (AffinityTerm term : own) {
            if (term.kind() == AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY) {
                filters.add(farFrom(matching(term), term.topologyKey(), List.of(ANTI_AFFINITY)));
            }
        }
        for (PlacedTerms.Placed other : ofOthers) {
            if (other.term().kind() == AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY) {
                filters.add(farFrom(other.owners(), other.term().topologyKey(), List.of(EXISTING_ANTI_AFFINITY)));
            }
        }
    }

    /**
     * Returns the filter for required pod affinity. An existing pod counts only if it matches all required terms. The first pod of a
     * group that selects itself may be placed in any topology domain.
     */
    private Filters.Filter near(PodSelector required, String topologyKey) {
        DomainCounts counts = cluster.count(required, topologyKey, NodeScope.ALL);
        @Nullable String[] domains = cluster.nodes().domains(topologyKey);
        boolean isFirst = counts.total() == 0 && required.matches(pod, cluster.namespaceLabels(pod.namespace()));
        return node -> {
            String domain = domains[node.position()];
            return domain != null && (isFirst || counts.of(domain) > 0) ? List.of() : NOT_NEAR;
        };
    }

    private Filters.Filter farFrom(DomainCounts counts, String topologyKey, List<String> reasons) {
        @Nullable String[] domains = cluster.nodes().domains(topologyKey);
        return node -> counts.of(domains[node.position()]) > 0 ? reasons : List.of();
    }

    /** Returns for each node the weights of the affinity terms met minus those of the anti-affinity terms; null if no term applies. */
    long @Nullable [] preferences(NodeInfo[] nodes) {
        long[] sums = null;
        for (AffinityTerm term : own) {
            if (term.kind() == AffinityTerm.Kind.PREFERRED) {
                sums = add(sums, nodes, term, matching(term));
            }
        }
        for (PlacedTerms.Placed other : ofOthers) {
            if (other.term().weight() != 0) {
                sums = add(sums, nodes, other.term(), other.owners());
            }
        }
        return sums;
    }

    private long[] add(long @Nullable [] before, NodeInfo[] nodes, AffinityTerm term, DomainCounts counts) {
        long[] sums = before == null ? new long[nodes.length] : before;
        @Nullable String[] domains = cluster.nodes().domains(term.topologyKey());
        long weight = term.weight();
        for (int index = 0; index < nodes.length; index++) {
            sums[index] += weight * counts.of(domains[nodes[index].position()]);
        }
        return sums;
    }

    private DomainCounts matching(AffinityTerm term) {
        return cluster.count(term.selector(), term.topologyKey(), NodeScope.ALL);
    }
}
