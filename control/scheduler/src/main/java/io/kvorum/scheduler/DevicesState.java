package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.scheduler.devices.DeviceInventory;
import io.kvorum.scheduler.devices.DevicePools;
import io.kvorum.scheduler.devices.DeviceSelectors;
import io.kvorum.scheduler.state.DevicesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ResourceClaims and published devices from the informers, including assumed allocations that the claims do not show yet.
 * Thread-safe.
 */
final class DevicesState {
    /**
     * A claim with an assumed allocation or deallocation.
     *
     * @param writtenAt the resourceVersion of the write; {@link Long#MAX_VALUE} while it is in progress
     */
    private record Promise(ResourceClaim claim, long writtenAt) {}

    private final DeviceSelectors selectors;
    private final Map<ObjectKey, ResourceClaim> claims = new TreeMap<>();
    private final Map<ObjectKey, Promise> promises = new HashMap<>();
    private final Map<String, ResourceSlice> slices = new TreeMap<>();
    private final Map<String, DeviceClass> classes = new TreeMap<>();
    private @Nullable DeviceInventory offers;
    /** Null after a change, and rebuilt lazily because most pods request no devices. */
    private @Nullable DevicesView view;

    DevicesState(DeviceSelectors selectors) {
        this.selectors = selectors;
    }

    synchronized void changed(@Nullable ResourceClaim before, @Nullable ResourceClaim after) {
        view = null;
        if (after != null) {
            claims.put(ObjectKey.of(after), after);
            dropSeen(ObjectKey.of(after));
        } else if (before != null) {
            claims.remove(ObjectKey.of(before));
            promises.remove(ObjectKey.of(before));
        }
    }

    synchronized void changed(@Nullable ResourceSlice before, @Nullable ResourceSlice after) {
        change(slices, before == null ? null : before.getMetadata().getName(), after);
    }

    synchronized void changed(@Nullable DeviceClass before, @Nullable DeviceClass after) {
        change(classes, before == null ? null : before.getMetadata().getName(), after);
    }

    private <T extends HasMetadata> void change(Map<String, T> all, @Nullable String before, @Nullable T after) {
        if (after != null) {
            all.put(after.getMetadata().getName(), after);
        } else if (before != null) {
            all.remove(before);
        }
        offers = null;
        view = null;
    }

    /** Assumes these allocations until the API shows them or {@link #settle} reverts them. */
    synchronized void assume(Map<ObjectKey, AllocationResult> allocations) {
        allocations.forEach((key, allocation) -> {
            view = null;
            ResourceClaim claim = claims.get(key);
            if (claim != null) {
                ResourceClaim promised = new ResourceClaimBuilder(claim)
                        .editOrNewStatus()
                        .withAllocation(allocation)
                        .endStatus()
                        .build();
                promises.put(key, new Promise(promised, Long.MAX_VALUE));
            }
        });
    }

    /**
     * Hides from scheduling the claims whose devices only this pod holds, so that the pod is not bound with these devices during
     * deallocation. The claims stay hidden until {@link #written} or {@link #settle} is called.
     */
    synchronized List<ObjectKey> withhold(Pod pod) {
        view = null;
        List<ObjectKey> withheld = new ArrayList<>();
        for (ObjectKey key : PodResourceClaims.of(pod)) {
            ResourceClaim claim = claims.get(key);
            if (claim != null && !promises.containsKey(key) && DeviceBinding.isOfNobodyElse(pod, claim)) {
                promises.put(key, new Promise(claim, Long.MAX_VALUE));
                withheld.add(key);
            }
        }
        return withheld;
    }

    /** Records the claim as the server returned it after an allocation or deallocation, until the informer catches up. */
    synchronized void written(ResourceClaim claim) {
        view = null;
        promises.computeIfPresent(ObjectKey.of(claim), (_, _) -> new Promise(claim, version(claim)));
        dropSeen(ObjectKey.of(claim));
    }

    /** Reverts the assumption unless it was written to the claim. */
    synchronized void settle(ObjectKey key) {
        view = null;
        promises.computeIfPresent(key, (_, promise) -> promise.writtenAt() == Long.MAX_VALUE ? null : promise);
    }

    /** Drops the assumption once the informer's claim reflects it. */
    private void dropSeen(ObjectKey key) {
        Promise promise = promises.get(key);
        ResourceClaim seen = claims.get(key);
        if (promise != null && seen != null && version(seen) >= promise.writtenAt()) {
            promises.remove(key);
        }
    }

    private static long version(ResourceClaim claim) {
        return Long.parseLong(claim.getMetadata().getResourceVersion());
    }

    synchronized DevicesView view() {
        DevicesView known = view == null ? look() : view;
        view = known;
        return known;
    }

    private DevicesView look() {
        DeviceInventory known =
                offers == null ? new DeviceInventory(DevicePools.of(slices.values()), classes, selectors) : offers;
        offers = known;
        Map<ObjectKey, ResourceClaim> all = new HashMap<>(claims);
        Set<ObjectKey> promised = new HashSet<>();
        promises.forEach((key, promise) -> {
            all.put(key, promise.claim());
            if (promise.writtenAt() == Long.MAX_VALUE) {
                promised.add(key);
            }
        });
        return new DevicesView(all, promised, known);
    }
}
