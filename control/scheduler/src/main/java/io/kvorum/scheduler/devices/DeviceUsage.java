package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.client.objects.PodResourceClaims;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The allocated devices and the remaining values of their pools' counters. Not thread-safe. */
final class DeviceUsage {
    private final DevicePools pools;
    private final Set<DeviceId> taken = new HashSet<>();
    private final Map<DevicePools.Counter, BigDecimal> left;

    DeviceUsage(DevicePools pools, Collection<ResourceClaim> claims) {
        this.pools = pools;
        this.left = new HashMap<>(pools.counters());
        claims.stream()
                .filter(PodResourceClaims::isAllocated)
                .filter(claim -> claim.getStatus().getAllocation().getDevices() != null)
                .flatMap(claim -> claim.getStatus().getAllocation().getDevices().getResults().stream())
                .filter(result -> !Boolean.TRUE.equals(result.getAdminAccess()))
                .map(DeviceId::of)
                .filter(taken::add)
                .forEach(id -> draw(id, -1));
    }

    /** Marks the device as used. Returns false if it is already in use or its pool's counters are insufficient. */
    boolean take(DeviceId id) {
        boolean isFree = !taken.contains(id)
                && pools.consumption(id).entrySet().stream()
                        .allMatch(each -> left.getOrDefault(each.getKey(), BigDecimal.ZERO)
                                        .compareTo(each.getValue())
                                >= 0);
        if (isFree) {
            taken.add(id);
            draw(id, -1);
        }
        return isFree;
    }

    void giveBack(DeviceId id) {
        taken.remove(id);
        draw(id, 1);
    }

    private void draw(DeviceId id, int sign) {
        pools.consumption(id)
                .forEach((counter, amount) ->
                        left.merge(counter, amount.multiply(BigDecimal.valueOf(sign)), BigDecimal::add));
    }
}
