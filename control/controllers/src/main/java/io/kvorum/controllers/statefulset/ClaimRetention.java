package io.kvorum.controllers.statefulset;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes the owner of a StatefulSet's claim from {@code persistentVolumeClaimRetentionPolicy}. The garbage collector deletes a claim
 * with its owner and retains one without an owner. Claims that have another controller are not changed. Pure functions.
 */
final class ClaimRetention {
    private ClaimRetention() {}

    /**
     * @param isWanted whether the StatefulSet still needs a pod with this ordinal
     * @param pod that uses the claim, if there is one
     */
    static List<OwnerReference> owners(
            StatefulSet set, PersistentVolumeClaim claim, boolean isWanted, Optional<Pod> pod) {
        List<OwnerReference> owners = new ArrayList<>(claim.getMetadata().getOwnerReferences());
        boolean goesWithPod = !isWanted && isDelete(set, false);
        boolean isNotOurs = owners.stream().noneMatch(owner -> isOurs(owner, set, claim));
        if (!isWanted && pod.isEmpty() && (goesWithPod || isNotOurs)) {
            // Either the pod became the claim's owner before the pod was deleted, or an earlier StatefulSet left the
            // claim with data that this StatefulSet never used.
            return owners;
        }
        owners.removeIf(owner -> isOurs(owner, set, claim));
        if (owners.stream().anyMatch(owner -> Boolean.TRUE.equals(owner.getController()))) {
            return claim.getMetadata().getOwnerReferences();
        }
        if (goesWithPod) {
            owners.add(reference(
                    "v1",
                    "Pod",
                    pod.get().getMetadata().getName(),
                    pod.get().getMetadata().getUid()));
        } else if (isDelete(set, true)) {
            owners.add(reference(
                    "apps/v1",
                    "StatefulSet",
                    set.getMetadata().getName(),
                    set.getMetadata().getUid()));
        }
        return owners;
    }

    /** True if the policy would delete the claim, but another controller owns it. */
    static boolean isOverruled(StatefulSet set, PersistentVolumeClaim claim) {
        return (isDelete(set, true) || isDelete(set, false))
                && claim.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> Boolean.TRUE.equals(owner.getController()) && !isOurs(owner, set, claim));
    }

    private static boolean isOurs(OwnerReference owner, StatefulSet set, PersistentVolumeClaim claim) {
        return owner.getUid().equals(set.getMetadata().getUid())
                || (owner.getKind().equals("Pod")
                        && owner.getApiVersion().equals("v1")
                        && claim.getMetadata().getName().endsWith("-" + owner.getName()));
    }

    private static boolean isDelete(StatefulSet set, boolean whenSetIsDeleted) {
        var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
        return policy != null && "Delete".equals(whenSetIsDeleted ? policy.getWhenDeleted() : policy.getWhenScaled());
    }

    private static OwnerReference reference(String apiVersion, String kind, String name, String uid) {
        return new OwnerReferenceBuilder()
                .withApiVersion(apiVersion)
                .withKind(kind)
                .withName(name)
                .withUid(uid)
                .withController(true)
                .withBlockOwnerDeletion(true)
                .build();
    }
}
