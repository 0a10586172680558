package io.kvorum.controllers.disruption;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatusBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.IntOrPercent;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.SelectorIndex;
import io.kvorum.controllers.SelectorText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maintains the status of PodDisruptionBudgets. Reads budgets, pods and their controllers; writes the budgets' status. */
public final class DisruptionController extends KeyedController {
    private static final String ALLOWED = "DisruptionAllowed";
    private static final Duration FORGET_EVICTION = Duration.ofMinutes(2);

    /** The resync interval for a budget whose number of expected pods may change without an event. */
    private static final Duration RESYNC = Duration.ofSeconds(30);

    private final ControllerContext context;
    private final Informer<PodDisruptionBudget> budgets;

    private final ControllerScales scales;

    public DisruptionController(ControllerContext context) {
        super("disruption", 1);
        this.context = context;
        this.budgets = context.informers().of(PodDisruptionBudget.class);

        this.scales = new ControllerScales(context);
        SelectorIndex selectors =
                followSelectors(budgets, budget -> budget.getSpec().getSelector());
        context.informers().of(Pod.class).onChange((before, after) -> {
            if (before != null) {
                selectors.selecting(before).forEach(this::enqueue);
            }
            if (after != null) {
                selectors.selecting(after).forEach(this::enqueue);
            }
        });
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<PodDisruptionBudget> found = budgets.find(key);
        if (found.isEmpty()) {
            return Result.done();
        }
        PodDisruptionBudget budget = found.get();
        List<Pod> mine = paced(
                key, context.pods().selectedBy(key.namespace(), budget.getSpec().getSelector()));
        if (mine.isEmpty()) {
            context.events().normal(budget, "NoPods", "No matching pods found");
        }
        try {
            ControllerScales.Total expected = expected(budget, mine);
            PodDisruptionBudgetStatus status = counted(budget, mine, expected.replicas());
            write(budget, status, status.getDisruptionsAllowed() > 0 ? "SufficientPods" : "InsufficientPods", "");
            return expected.isWatched() && status.getDisruptedPods().isEmpty() ? Result.done() : Result.again(RESYNC);
        } catch (ControllerScales.UnknownScale e) {
            String message = String.valueOf(e.getMessage());
            context.events()
                    .warning(
                            budget,
                            "CalculateExpectedPodCountFailed",
                            "Failed to calculate the number of expected pods: " + message);
            write(
                    budget,
                    new PodDisruptionBudgetStatusBuilder(status(budget))
                            .withDisruptionsAllowed(0)
                            .build(),
                    "SyncFailed",
                    message);
            return Result.again(RESYNC);
        }
    }

    private ControllerScales.Total expected(PodDisruptionBudget budget, List<Pod> mine) {
        IntOrString least = budget.getSpec().getMinAvailable();
        if (budget.getSpec().getMaxUnavailable() == null && (least == null || least.getIntVal() != null)) {
            return new ControllerScales.Total(least == null ? 0 : mine.size(), true);
        }
        ControllerScales.Total total = scales.of(mine);
        if (mine.stream().anyMatch(pod -> Owners.controllerOf(pod).isEmpty())) {
            context.events()
                    .warning(
                            budget,
                            "UnmanagedPods",
                            "Pods selected by this PodDisruptionBudget (selector: "
                                    + SelectorText.of(budget.getSpec().getSelector())
                                    + ") were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior."
                                    + " To account for these pods please set \".spec.minAvailable\" field of the PDB to an integer value.");
        }
        return total;
    }

    private PodDisruptionBudgetStatus counted(PodDisruptionBudget budget, List<Pod> mine, int expected) {
        Map<String, String> evicted = stillEvicted(budget, mine);
        int healthy = (int) mine.stream()
                .filter(pod -> PodState.isReady(pod)
                        && PodState.isActive(pod)
                        && !evicted.containsKey(pod.getMetadata().getName()))
                .count();
        IntOrString most = budget.getSpec().getMaxUnavailable();
        int desired = most == null
                ? IntOrPercent.roundedUp(budget.getSpec().getMinAvailable(), expected, "0")
                : Math.max(0, expected - IntOrPercent.roundedUp(most, expected, "0"));
        return new PodDisruptionBudgetStatusBuilder(status(budget))
                .withCurrentHealthy(healthy)
                .withDesiredHealthy(desired)
                .withExpectedPods(expected)
                .withDisruptionsAllowed(expected <= 0 ? 0 : Math.max(0, healthy - desired))
                .withDisruptedPods(evicted)
                .withObservedGeneration(budget.getMetadata().getGeneration())
                .build();
    }

    /** Recent evictions whose pods are not terminating yet. */
    private Map<String, String> stillEvicted(PodDisruptionBudget budget, List<Pod> mine) {
        Map<String, String> evicted = new LinkedHashMap<>();
        Map<String, String> listed = OptionalFields.or(status(budget).getDisruptedPods());
        for (Pod pod : mine) {
            String at = listed.get(pod.getMetadata().getName());
            if (at == null || PodState.isDeleting(pod)) {
                continue;
            }
            if (OptionalFields.time(at)
                    .plus(FORGET_EVICTION)
                    .isAfter(context.clock().instant())) {
                evicted.put(pod.getMetadata().getName(), at);
            } else {
                context.events()
                        .warning(
                                pod,
                                "NotDeleted",
                                "Pod was expected by PDB " + ObjectKey.of(budget) + " to be deleted but it wasn't");
            }
        }
        return evicted;
    }

    private static PodDisruptionBudgetStatus status(PodDisruptionBudget budget) {
        return budget.getStatus() == null ? new PodDisruptionBudgetStatus() : budget.getStatus();
    }

    private void write(PodDisruptionBudget budget, PodDisruptionBudgetStatus counted, String reason, String message) {
        String value = counted.getDisruptionsAllowed() > 0 ? "True" : "False";
        List<Condition> conditions = new ArrayList<>(counted.getConditions());
        Optional<Condition> known = conditions.stream()
                .filter(condition -> ALLOWED.equals(condition.getType()))
                .findFirst();
        int position = known.map(conditions::indexOf).orElse(conditions.size());
        known.ifPresent(conditions::remove);
        conditions.add(
                position,
                new ConditionBuilder()
                        .withType(ALLOWED)
                        .withStatus(value)
                        .withReason(reason)
                        .withMessage(message)
                        .withLastTransitionTime(known.filter(condition -> value.equals(condition.getStatus()))
                                .map(Condition::getLastTransitionTime)
                                .orElse(OptionalFields.now(context.clock())))
                        .withObservedGeneration(counted.getObservedGeneration())
                        .build());
        PodDisruptionBudgetStatus status = new PodDisruptionBudgetStatusBuilder(counted)
                .withConditions(conditions)
                .build();
        if (!status.equals(status(budget))) {
            context.api()
                    .updateStatus(new PodDisruptionBudgetBuilder(budget)
                            .withStatus(status)
                            .build());
        }
    }
}
