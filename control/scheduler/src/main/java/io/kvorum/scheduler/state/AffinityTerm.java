package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pod affinity or anti-affinity term, equal for all replicas of a workload. Immutable.
 *
 * @param weight the score per matching pod: negative for anti-affinity, and 1 for a required affinity term of a placed pod
 */
public record AffinityTerm(Kind kind, PodSelector selector, String topologyKey, int weight) {
    /** The field of the pod that declares the term. */
    public enum Kind {
        REQUIRED_AFFINITY,
        REQUIRED_ANTI_AFFINITY,
        PREFERRED
    }

    public static List<AffinityTerm> of(PodInfo pod) {
        Affinity affinity = pod.pod().getSpec().getAffinity();
        if (affinity == null) {
            return List.of();
        }
        List<AffinityTerm> terms = new ArrayList<>();
        PodAffinity near = affinity.getPodAffinity();
        if (near != null) {
            for (PodAffinityTerm term : near.getRequiredDuringSchedulingIgnoredDuringExecution()) {
                terms.add(of(Kind.REQUIRED_AFFINITY, term, pod, 1));
            }
            for (WeightedPodAffinityTerm term : near.getPreferredDuringSchedulingIgnoredDuringExecution()) {
                terms.add(of(Kind.PREFERRED, term.getPodAffinityTerm(), pod, term.getWeight()));
            }
        }
        PodAntiAffinity far = affinity.getPodAntiAffinity();
        if (far != null) {
            for (PodAffinityTerm term : far.getRequiredDuringSchedulingIgnoredDuringExecution()) {
                terms.add(of(Kind.REQUIRED_ANTI_AFFINITY, term, pod, 0));
            }
            for (WeightedPodAffinityTerm term : far.getPreferredDuringSchedulingIgnoredDuringExecution()) {
                terms.add(of(Kind.PREFERRED, term.getPodAffinityTerm(), pod, -term.getWeight()));
            }
        }
        return terms;
    }

    private static AffinityTerm of(Kind kind, PodAffinityTerm term, PodInfo pod, int weight) {
        return new AffinityTerm(kind, PodSelector.of(term, pod), term.getTopologyKey(), weight);
    }

    /** Returns the pods that match all required affinity terms, or null if there is no such term. */
    public static @Nullable PodSelector requiredPods(List<AffinityTerm> terms) {
        PodSelector all = null;
        for (AffinityTerm term : terms) {
            if (term.kind == Kind.REQUIRED_AFFINITY) {
                all = all == null ? term.selector : all.and(term.selector);
            }
        }
        return all;
    }
}
