package io.kvorum.client.informer;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the memory use of an object that an informer is about to store. A Secret's data is removed; readers get the data from the API
 * server. A pod shares equal parts with its previous version, or else with the last pod processed, which usually has the same template.
 * Not thread-safe.
 */
final class InformerTransform {
    private @Nullable Pod lastPod;

    /** @param known the stored version of the same object */
    void apply(HasMetadata object, @Nullable HasMetadata known) {
        if (object instanceof Secret secret) {
            secret.setData(Map.of());
            secret.getMetadata()
                    .getAnnotations()
                    .keySet()
                    .removeIf(name -> !name.startsWith("kubernetes.io/service-account."));
        } else if (object instanceof Pod pod && pod.getSpec() != null) {
            Pod similar = known instanceof Pod before && before.getSpec() != null ? before : lastPod;
            if (similar != null) {
                share(pod, similar);
            }
            lastPod = pod;
        }
    }

    private static void share(Pod pod, Pod similar) {
        var metadata = pod.getMetadata();
        metadata.setNamespace(
                shared(metadata.getNamespace(), similar.getMetadata().getNamespace()));
        metadata.setLabels(shared(metadata.getLabels(), similar.getMetadata().getLabels()));
        metadata.setOwnerReferences(
                shared(metadata.getOwnerReferences(), similar.getMetadata().getOwnerReferences()));
        PodSpec spec = pod.getSpec();
        PodSpec other = similar.getSpec();
        spec.setAffinity(shared(spec.getAffinity(), other.getAffinity()));
        spec.setNodeSelector(shared(spec.getNodeSelector(), other.getNodeSelector()));
        spec.setSecurityContext(shared(spec.getSecurityContext(), other.getSecurityContext()));
        spec.setTolerations(shared(spec.getTolerations(), other.getTolerations()));
        List<Container> containers = spec.getContainers();
        for (int i = 0; i < containers.size() && i < other.getContainers().size(); i++) {
            share(containers.get(i), other.getContainers().get(i));
        }
        // The name of the token's volume differs in each pod.
        List<Volume> volumes = spec.getVolumes();
        for (int i = 0; i < volumes.size() && i < other.getVolumes().size(); i++) {
            volumes.get(i)
                    .setProjected(shared(
                            volumes.get(i).getProjected(),
                            other.getVolumes().get(i).getProjected()));
        }
    }

    private static void share(Container container, Container other) {
        container.setEnv(shared(container.getEnv(), other.getEnv()));
        container.setPorts(shared(container.getPorts(), other.getPorts()));
        container.setResources(shared(container.getResources(), other.getResources()));
        container.setSecurityContext(shared(container.getSecurityContext(), other.getSecurityContext()));
        container.setLivenessProbe(shared(container.getLivenessProbe(), other.getLivenessProbe()));
        container.setReadinessProbe(shared(container.getReadinessProbe(), other.getReadinessProbe()));
    }

    private static <V extends @Nullable Object> V shared(V own, V other) {
        return Objects.equals(own, other) ? other : own;
    }
}
