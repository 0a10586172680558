package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.scheduler.state.PodInfo;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The PodDisruptionBudgets that limit preemption. Immutable. */
public record DisruptionBudgets(List<PodDisruptionBudget> all) {
    public static final DisruptionBudgets NONE = new DisruptionBudgets(List.of());

    public DisruptionBudgets {
        all = List.copyOf(all);
    }

    /** Returns the UIDs of the pods whose eviction would violate a budget if all were evicted in order. */
    Set<String> broken(Collection<PodInfo> pods) {
        IdentityHashMap<PodDisruptionBudget, Integer> left = new IdentityHashMap<>();
        Set<String> broken = new HashSet<>();
        for (PodInfo pod : pods) {
            for (PodDisruptionBudget budget : all) {
                if (isOf(pod, budget)
                        && !isGoingAlready(pod, budget)
                        && left.merge(budget, allowed(budget) - 1, (before, fresh) -> before - 1) < 0) {
                    broken.add(pod.uid());
                }
            }
        }
        return broken;
    }

    private static boolean isOf(PodInfo pod, PodDisruptionBudget budget) {
        return pod.namespace().equals(budget.getMetadata().getNamespace())
                && budget.getSpec().getSelector() != null
                && LabelSelectors.matches(budget.getSpec().getSelector(), pod.labels());
    }

    private static boolean isGoingAlready(PodInfo pod, PodDisruptionBudget budget) {
        return Optional.ofNullable(budget.getStatus())
                .map(PodDisruptionBudgetStatus::getDisruptedPods)
                .filter(pods -> pods.containsKey(pod.pod().getMetadata().getName()))
                .isPresent();
    }

    private static int allowed(PodDisruptionBudget budget) {
        return Optional.ofNullable(budget.getStatus())
                .map(PodDisruptionBudgetStatus::getDisruptionsAllowed)
                .orElse(0);
    }
}
