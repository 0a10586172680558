package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.kvorum.client.ObjectApi;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The pod condition that marks a pod as terminated by a disruption rather than by its own failure. */
public record DisruptionTarget(String reason, String message) {
    public static final String TYPE = "DisruptionTarget";

    /** Writes this condition to the pod's status. Called before the pod is deleted. */
    public void mark(ObjectApi api, Pod pod, Instant now) {
        api.changeStatus(pod, live -> marked(live, now));
    }

    public Pod marked(Pod pod, Instant now) {
        return new PodBuilder(pod)
                .editOrNewStatus()
                .removeMatchingFromConditions(condition -> TYPE.equals(condition.getType()))
                .addToConditions(new PodConditionBuilder()
                        .withType(TYPE)
                        .withStatus("True")
                        .withObservedGeneration(pod.getMetadata().getGeneration())
                        .withReason(reason)
                        .withMessage(message)
                        .withLastTransitionTime(
                                now.truncatedTo(ChronoUnit.SECONDS).toString())
                        .build())
                .endStatus()
                .build();
    }
}
