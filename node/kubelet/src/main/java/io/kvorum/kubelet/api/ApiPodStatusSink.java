package io.kvorum.kubelet.api;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.pod.PodStatusSink;
import io.kvorum.kubelet.pod.state.PodConditions;
import java.util.Objects;
import java.util.Set;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@link PodStatusSink} that sends merge patches. Each patch includes the pod's resourceVersion, because it replaces the list of
 * conditions, which other components also write.
 */
public final class ApiPodStatusSink implements PodStatusSink {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The status fields that only other components write. */
    private static final Set<String> OF_OTHERS =
            Set.of("resourceClaimStatuses", "extendedResourceClaimStatus", "nodeAllocatableResourceClaimStatuses");

    private final ObjectApi api;

    public ApiPodStatusSink(ObjectApi api) {
        this.api = api;
    }

    @Override
    public void publish(Pod pod, PodStatus status) {
        try {
            patch(pod, status);
        } catch (KubernetesClientException failure) {
            // 409: the pod has changed. 422: it may have been replaced by one with another UID.
            if (failure.getCode() != 409 && failure.getCode() != 422) {
                throw failure;
            }
            api.find(Pod.class, ObjectKey.of(pod))
                    .filter(stored -> stored.getMetadata()
                            .getUid()
                            .equals(pod.getMetadata().getUid()))
                    .ifPresent(stored -> patchNewer(stored, status));
        }
    }

    /**
     * Patches the status of a newer version of the pod. If another component has terminated the pod, the kubelet computes a new status
     * from that change.
     */
    private void patchNewer(Pod stored, PodStatus status) {
        PodStatus current = Objects.requireNonNullElseGet(stored.getStatus(), PodStatus::new);
        boolean isOver = "Failed".equals(current.getPhase()) || "Succeeded".equals(current.getPhase());
        if (!isOver || current.getPhase().equals(status.getPhase())) {
            patch(
                    stored,
                    new PodStatusBuilder(status)
                            .withConditions(PodConditions.merge(status.getConditions(), current.getConditions()))
                            .build());
        }
    }

    private void patch(Pod pod, PodStatus status) {
        ObjectNode wanted = tree(status).remove(OF_OTHERS);
        if (pod.getStatus() != null) {
            ObjectNode before = tree(pod.getStatus());
            before.remove(OF_OTHERS);
            if (before.equals(wanted)) {
                return;
            }
            // A merge patch removes only the fields that it sets to null.
            before.propertyNames().stream().filter(name -> !wanted.has(name)).forEach(wanted::putNull);
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata")
                .put("uid", pod.getMetadata().getUid())
                .put("resourceVersion", pod.getMetadata().getResourceVersion());
        patch.set("status", wanted);
        api.mergePatchStatus(Pod.class, ObjectKey.of(pod), JSON.writeValueAsString(patch));
    }

    private ObjectNode tree(PodStatus status) {
        return (ObjectNode)
                JSON.readTree(api.client().getKubernetesSerialization().asJson(status));
    }

    @Override
    public void delete(Pod pod) {
        api.deleteNow(pod);
    }
}
