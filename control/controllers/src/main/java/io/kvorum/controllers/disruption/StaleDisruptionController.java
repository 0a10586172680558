package io.kvorum.controllers.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.DisruptionTarget;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.util.Optional;

/**
 * Resets the DisruptionTarget condition of a pod that was not deleted after all, so that a pod failure policy does not ignore its later
 * failure. Reads pods; writes their status.
 */
public final class StaleDisruptionController extends KeyedController {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ControllerContext context;
    private final Informer<Pod> pods;

    public StaleDisruptionController(ControllerContext context) {
        super("stale-disruption", 1);
        this.context = context;
        this.pods = context.informers().of(Pod.class);
        pods.onChange((_, after) -> {
            if (after != null && pending(after).isPresent()) {
                enqueue(ObjectKey.of(after));
            }
        });
    }

    /** Returns the pod's DisruptionTarget condition if it may need to be reset. The kubelet terminates a pod without deleting it. */
    private static Optional<PodCondition> pending(Pod pod) {
        return PodState.condition(pod, DisruptionTarget.TYPE)
                .filter(condition -> PodState.isActive(pod)
                        && "True".equals(condition.getStatus())
                        && !"TerminationByKubelet".equals(condition.getReason()));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Pod> pod = pods.find(key);
        Optional<PodCondition> condition = pod.flatMap(StaleDisruptionController::pending);
        if (pod.isEmpty() || condition.isEmpty()) {
            return Result.done();
        }
        Duration left = Duration.between(
                context.clock().instant(),
                OptionalFields.time(condition.get().getLastTransitionTime()).plus(TIMEOUT));
        if (left.isPositive()) {
            return Result.again(left);
        }
        PodCondition reset = new PodConditionBuilder()
                .withType(DisruptionTarget.TYPE)
                .withStatus("False")
                .withObservedGeneration(pod.get().getMetadata().getGeneration())
                .withLastTransitionTime(OptionalFields.now(context.clock()))
                .build();
        Pod changed = new PodBuilder(pod.get()).build();
        changed.getStatus().getConditions().replaceAll(each -> each.equals(condition.get()) ? reset : each);
        context.api().updateStatus(changed);
        return Result.done();
    }
}
