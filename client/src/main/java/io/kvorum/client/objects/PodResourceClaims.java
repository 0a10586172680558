package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Optional;

/** The ResourceClaims that a pod uses: named in its spec, or in its status if they are created from templates. Pure functions. */
public final class PodResourceClaims {
    /** The finalizer of allocated claims, which ensures that their devices are deallocated before deletion. */
    public static final String FINALIZER = "resource.kubernetes.io/delete-protection";

    /** The maximum number of pods that a claim can be reserved for. */
    public static final int MAX_CONSUMERS = 256;

    private PodResourceClaims() {}

    /** Returns the claims whose names are known so far. */
    public static List<ObjectKey> of(Pod pod) {
        return pod.getSpec().getResourceClaims().stream()
                .flatMap(reference -> keyOf(pod, reference).stream())
                .distinct()
                .toList();
    }

    /** Returns true if every claim has a name, which a claim from a template gets when it is created. */
    public static boolean areNamed(Pod pod) {
        return pod.getSpec().getResourceClaims().stream()
                .allMatch(reference ->
                        isUnneeded(pod, reference) || keyOf(pod, reference).isPresent());
    }

    /**
     * Returns the key of the referenced claim. The result is empty until the claim is created from its template, and stays empty if no
     * claim is needed.
     */
    public static Optional<ObjectKey> keyOf(Pod pod, PodResourceClaim reference) {
        return Optional.ofNullable(reference.getResourceClaimName())
                .or(() -> statusOf(pod, reference).map(PodResourceClaimStatus::getResourceClaimName))
                .map(name -> new ObjectKey(pod.getMetadata().getNamespace(), name));
    }

    /** Returns true if the pod needs no claim for this reference, which a status entry without a claim name indicates. */
    public static boolean isUnneeded(Pod pod, PodResourceClaim reference) {
        return reference.getResourceClaimName() == null
                && statusOf(pod, reference)
                        .filter(status -> status.getResourceClaimName() == null)
                        .isPresent();
    }

    private static Optional<PodResourceClaimStatus> statusOf(Pod pod, PodResourceClaim reference) {
        return pod.getStatus() == null
                ? Optional.empty()
                : pod.getStatus().getResourceClaimStatuses().stream()
                        .filter(status -> reference.getName().equals(status.getName()))
                        .findFirst();
    }

    public static boolean isAllocated(ResourceClaim claim) {
        return claim.getStatus() != null && claim.getStatus().getAllocation() != null;
    }

    public static List<ResourceClaimConsumerReference> consumers(ResourceClaim claim) {
        return claim.getStatus() == null ? List.of() : claim.getStatus().getReservedFor();
    }

    /** Returns true if the claim is reserved for the pod, which may use the claim's devices only then. */
    public static boolean isReservedFor(Pod pod, ResourceClaim claim) {
        return consumers(claim).stream()
                .anyMatch(each -> pod.getMetadata().getUid().equals(each.getUid()));
    }

    public static ResourceClaimConsumerReference consumer(Pod pod) {
        return new ResourceClaimConsumerReference(
                null, pod.getMetadata().getName(), "pods", pod.getMetadata().getUid());
    }
}
