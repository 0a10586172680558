package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectKey;
import java.util.List;

/** Creates and deletes the pods of a ReplicaSet, Job or DaemonSet, and records expectations and events for that. Thread-safe. */
public record PodControl(ControllerContext context, Expectations expectations) {
    /** Creates pods in growing concurrent batches. Throws after the first batch in which the server rejects a pod. */
    public void createAll(HasMetadata owner, List<Pod> pods) {
        SlowStart.forEach(pods, pod -> create(owner, pod));
    }

    /** Deletes pods in growing concurrent batches. Throws after the first batch in which the server rejects a deletion. */
    public void deleteAll(HasMetadata owner, List<Pod> pods) {
        SlowStart.forEach(pods, pod -> delete(owner, pod));
    }

    private void create(HasMetadata owner, Pod pod) {
        ObjectKey key = ObjectKey.of(owner);
        expectations.expectCreation(key);
        try {
            String name = context.api().createForName(pod);
            context.events().normal(owner, "SuccessfulCreate", "Created pod: " + name);
        } catch (RuntimeException e) {
            expectations.creationEnded(key);
            if (!ApiErrors.isNamespaceTerminating(e)) {
                context.events().warning(owner, "FailedCreate", "Error creating: " + ApiErrors.message(e));
            }
            throw e;
        }
    }

    /** Deletes a pod. Throws if the API server rejects the deletion. */
    public void delete(HasMetadata owner, Pod pod) {
        try {
            if (expectations.delete(ObjectKey.of(owner), pod, context.api())) {
                context.events()
                        .normal(
                                owner,
                                "SuccessfulDelete",
                                "Deleted pod: " + pod.getMetadata().getName());
            }
        } catch (RuntimeException e) {
            context.events().warning(owner, "FailedDelete", "Error deleting: " + ApiErrors.message(e));
            throw e;
        }
    }
}
