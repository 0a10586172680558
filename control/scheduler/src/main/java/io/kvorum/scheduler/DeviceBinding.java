package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodResourceClaims;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the device allocations and reservations of a pod's ResourceClaims, which must precede binding. Also deallocates devices that
 * make a pod unschedulable on all nodes. Thread-safe; blocks.
 */
final class DeviceBinding {
    private static final String PLUGIN = "DynamicResources";

    private final ObjectApi api;
    private final DevicesState state;

    DeviceBinding(ObjectApi api, DevicesState state) {
        this.api = api;
        this.state = state;
    }

    /**
     * @param allocations the assumed allocations of the claims that had no devices
     * @throws ClaimBinding.Unbound if a claim was deleted or changed concurrently
     */
    void reserve(Pod pod, Map<ObjectKey, AllocationResult> allocations) {
        try {
            for (ObjectKey key : PodResourceClaims.of(pod)) {
                state.written(reserve(pod, key, allocations.get(key)));
            }
        } finally {
            allocations.keySet().forEach(state::settle);
        }
    }

    private ResourceClaim reserve(Pod pod, ObjectKey key, @Nullable AllocationResult allocation) {
        if (allocation != null) {
            api.change(
                    ResourceClaim.class,
                    key,
                    live -> live.getMetadata().getFinalizers().contains(PodResourceClaims.FINALIZER)
                            ? live
                            : new ResourceClaimBuilder(live)
                                    .editMetadata()
                                    .addToFinalizers(PodResourceClaims.FINALIZER)
                                    .endMetadata()
                                    .build());
        }
        return api.changeStatus(ResourceClaim.class, key, live -> reserved(pod, live, allocation))
                .orElseThrow(() -> new ClaimBinding.Unbound(
                        PLUGIN, "resourceclaim.resource.k8s.io \"%s\" not found".formatted(key.name())));
    }

    private static ResourceClaim reserved(Pod pod, ResourceClaim claim, @Nullable AllocationResult allocation) {
        String name = claim.getMetadata().getName();
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            throw new ClaimBinding.Unbound(PLUGIN, "resourceclaim \"%s\" is being deleted".formatted(name));
        }
        if (PodResourceClaims.isAllocated(claim) == (allocation != null)) {
            throw new ClaimBinding.Unbound(PLUGIN, "the devices of resourceclaim \"%s\" changed".formatted(name));
        }
        if (PodResourceClaims.isReservedFor(pod, claim)) {
            return claim;
        }
        if (PodResourceClaims.consumers(claim).size() >= PodResourceClaims.MAX_CONSUMERS) {
            throw new ClaimBinding.Unbound(
                    PLUGIN,
                    "resourceclaim \"%s\" is already reserved for the maximum of %d pods"
                            .formatted(name, PodResourceClaims.MAX_CONSUMERS));
        }
        ResourceClaimBuilder wanted = new ResourceClaimBuilder(claim)
                .editOrNewStatus()
                .addToReservedFor(PodResourceClaims.consumer(pod))
                .endStatus();
        return allocation == null
                ? wanted.build()
                : wanted.editStatus().withAllocation(allocation).endStatus().build();
    }

    /**
     * Deallocates devices that only this pod holds and cannot use where they are, such as after a failed binding.
     *
     * @param withheld the claims that have them, see {@link DevicesState#withhold}
     */
    void release(Pod pod, List<ObjectKey> withheld) {
        try {
            for (ObjectKey key : withheld) {
                Optional<ResourceClaim> claim =
                        api.find(ResourceClaim.class, key).filter(each -> isOfNobodyElse(pod, each));
                if (claim.isPresent()) {
                    state.written(api.updateStatus(new ResourceClaimBuilder(claim.get())
                            .editStatus()
                            .withAllocation(null)
                            .withReservedFor(List.of())
                            .endStatus()
                            .build()));
                }
            }
        } finally {
            withheld.forEach(state::settle);
        }
    }

    /** Returns true if the claim has devices that no other pod may use. */
    static boolean isOfNobodyElse(Pod pod, ResourceClaim claim) {
        return PodResourceClaims.isAllocated(claim)
                && PodResourceClaims.consumers(claim).stream()
                        .allMatch(each -> pod.getMetadata().getUid().equals(each.getUid()));
    }
}
