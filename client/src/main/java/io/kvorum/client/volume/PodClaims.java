package io.kvorum.client.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Optional;

/** The PersistentVolumeClaims that a pod mounts. Pure functions. */
public final class PodClaims {
    private PodClaims() {}

    public static List<ObjectKey> of(Pod pod) {
        return pod.getSpec().getVolumes().stream()
                .flatMap(volume -> of(pod, volume).stream())
                .toList();
    }

    /** Returns true if the pod uses the claim. The claim of an ephemeral volume must be owned by this pod. */
    public static boolean isUsedBy(Pod pod, PersistentVolumeClaim claim) {
        ObjectKey key = ObjectKey.of(claim);
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> of(pod, volume).filter(key::equals).isPresent())
                .anyMatch(volume -> volume.getEphemeral() == null || isMadeFor(pod, claim));
    }

    /** Returns true if the claim belongs to an ephemeral volume of this very pod. */
    public static boolean isMadeFor(Pod pod, PersistentVolumeClaim claim) {
        return claim.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getUid().equals(pod.getMetadata().getUid()));
    }

    /**
     * Returns the volume's PersistentVolumeClaim; empty for other volume types. An ephemeral volume's claim is named after the pod and
     * the volume.
     */
    public static Optional<ObjectKey> of(Pod pod, Volume volume) {
        String namespace = pod.getMetadata().getNamespace();
        if (volume.getPersistentVolumeClaim() != null) {
            return Optional.of(
                    new ObjectKey(namespace, volume.getPersistentVolumeClaim().getClaimName()));
        }
        return volume.getEphemeral() == null
                ? Optional.empty()
                : Optional.of(new ObjectKey(namespace, pod.getMetadata().getName() + "-" + volume.getName()));
    }
}
