package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.scheduler.state.FreeVolumes;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.Volumes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The filter for claims that wait for their first consumer: each must be able to get a volume of its own on the node. Not thread-safe. */
final class DelayedBindingFilter implements Filters.Filter {
    private static final List<String> NONE_FOUND = List.of("node(s) didn't find available persistent volumes to bind");
    private static final List<String> NO_STORAGE = List.of("node(s) did not have enough free storage");

    /**
     * A parsed claim.
     *
     * @param selectedNode the node for which a volume is being provisioned
     */
    private record Claim(
            FreeVolumes.Need need,
            StorageClass storageClass,
            @Nullable String selectedNode) {}

    private final List<Claim> claims;
    private final Volumes volumes;
    private final List<String> taken = new ArrayList<>();

    private DelayedBindingFilter(List<Claim> claims, Volumes volumes) {
        this.claims = claims;
        this.volumes = volumes;
    }

    static void addTo(List<Filters.Filter> filters, List<PersistentVolumeClaim> all, Volumes volumes) {
        List<Claim> waiting = new ArrayList<>();
        for (PersistentVolumeClaim claim : all) {
            StorageClass storageClass = volumes.awaited(claim);
            if (storageClass != null) {
                String selected = VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE)
                        .orElse(null);
                waiting.add(new Claim(volumes.free().needOf(claim, all.size()), storageClass, selected));
            }
        }
        if (!waiting.isEmpty()) {
            filters.add(new DelayedBindingFilter(waiting, volumes));
        }
    }

    @Override
    public List<String> reasonsAgainst(NodeInfo node) {
        taken.clear();
        List<String> reasons = List.of();
        for (int index = 0; index < claims.size() && reasons.isEmpty(); index++) {
            reasons = reasonsAgainst(claims.get(index), node);
        }
        return reasons;
    }

    private List<String> reasonsAgainst(Claim claim, NodeInfo node) {
        if (claim.selectedNode != null) {
            return claim.selectedNode.equals(node.name()) ? List.of() : NONE_FOUND;
        }
        FreeVolumes.Free free = smallestFree(claim, node);
        if (free != null) {
            taken.add(free.name());
            return List.of();
        }
        if (!VolumeMatch.hasProvisioner(claim.storageClass)
                || !VolumeMatch.isInTopology(claim.storageClass, node.labels())) {
            return NONE_FOUND;
        }
        return volumes.storage().isEnough(claim.need.bytes(), claim.storageClass, node) ? List.of() : NO_STORAGE;
    }

    private FreeVolumes.@Nullable Free smallestFree(Claim claim, NodeInfo node) {
        FreeVolumes.Free best = null;
        for (FreeVolumes.Pool pool : volumes.free()
                .reachableFrom(node, claim.storageClass.getMetadata().getName())) {
            for (FreeVolumes.Free free : pool.smallestFor(claim.need)) {
                if (!taken.contains(free.name())
                        && (best == null || FreeVolumes.SMALLEST_FIRST.compare(free, best) < 0)) {
                    best = free;
                }
            }
        }
        return best;
    }
}
