package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.client.ObjectKey;
import io.kvorum.scheduler.devices.DeviceInventory;
import io.kvorum.scheduler.devices.DevicePools;
import java.util.Map;
import java.util.Set;

/**
 * The ResourceClaims and the devices available to them. Immutable.
 *
 * @param promised the claims whose allocation is assumed while it is being written
 */
public record DevicesView(Map<ObjectKey, ResourceClaim> claims, Set<ObjectKey> promised, DeviceInventory offers) {
    public static final DevicesView NONE =
            new DevicesView(Map.of(), Set.of(), new DeviceInventory(DevicePools.NONE, Map.of(), (_, _, _) -> false));

    public DevicesView {
        claims = Map.copyOf(claims);
        promised = Set.copyOf(promised);
    }
}
