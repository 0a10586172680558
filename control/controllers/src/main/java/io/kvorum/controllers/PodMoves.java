package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.DisruptionTarget;
import io.kvorum.client.objects.PodState;
import io.kvorum.scheduler.SchedulerConfig;
import java.util.Map;

/** The marks and requests with which controllers move a pod away from a healthy node. Stateless. */
public final class PodMoves {
    /**
     * On a pod, its own UID: the pod's ReplicaSet runs one more pod until this one terminates. A value that was copied from a template or
     * from another pod has no effect.
     */
    public static final String SURGE = "kvorum.io/surge-for";

    /** The condition of a pod that is deleted while it is pending. A Job does not count it. */
    public static final DisruptionTarget IMAGES_ELSEWHERE = new DisruptionTarget(
            "ImagesOnAnotherNode", "The pod cannot pull an image, and is replaced on a node that has it");

    private PodMoves() {}

    public static boolean requestsSurge(Pod pod) {
        String uid = OptionalFields.or(pod.getMetadata().getAnnotations()).get(SURGE);
        return uid != null && uid.equals(pod.getMetadata().getUid()) && PodState.isActive(pod);
    }

    public static boolean isMovedToItsImages(Pod pod) {
        return PodState.isDeleting(pod)
                && PodState.condition(pod, DisruptionTarget.TYPE)
                        .filter(condition -> IMAGES_ELSEWHERE.reason().equals(condition.getReason()))
                        .isPresent();
    }

    /** Returns false if the pod names a scheduler or profile whose choice is unknown. */
    public static boolean hasDefaultScheduler(Pod pod) {
        String name = OptionalFields.or(pod.getSpec().getSchedulerName(), "");
        return name.isEmpty() || name.equals(SchedulerConfig.DEFAULT_NAME);
    }

    /** Evicts exactly this pod; returns false if a PodDisruptionBudget does not allow it now. */
    public static boolean evict(ObjectApi api, Pod pod) {
        Map<String, Object> eviction = Map.of(
                "apiVersion",
                "policy/v1",
                "kind",
                "Eviction",
                "metadata",
                Map.of("name", pod.getMetadata().getName()),
                "deleteOptions",
                Map.of("preconditions", Map.of("uid", pod.getMetadata().getUid())));
        try {
            api.createAt(ApiResource.of(Pod.class).path(ObjectKey.of(pod)) + "/eviction", eviction);
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == 429) {
                return false;
            }
            throw e;
        }
    }
}
