package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeMatch;
import java.util.Optional;

/**
 * Expands a volume to the size that its claim requests. If the node's file system has no directory quotas, only the volume and the claim
 * are updated. One thread per claim.
 */
final class VolumeResizer {
    private static final String STORAGE = "storage";

    private final ObjectApi api;
    private final NodeDirectories directories;
    private final EventRecorder events;
    private final Informer<PersistentVolumeClaim> claims;

    VolumeResizer(ObjectApi api, Informers informers, NodeDirectories directories, EventRecorder events) {
        this.api = api;
        this.directories = directories;
        this.events = events;
        this.claims = informers.of(PersistentVolumeClaim.class);
    }

    Result grow(ObjectKey key) {
        claims.find(key).filter(VolumeMatch::wantsToGrow).ifPresent(this::grow);
        return Result.done();
    }

    /** Sets the size limit of the volume's directory. If the node was deleted, the directory no longer exists. */
    private boolean limit(PersistentVolume volume, long bytes) {
        Optional<String> path = VolumeDeleter.pathOf(volume);
        Optional<Node> node =
                VolumeMatch.requiredNodes(volume).isEmpty() ? Optional.empty() : directories.nodeOf(volume);
        return path.isPresent()
                && node.isPresent()
                && directories.resize(node.get().getMetadata().getName(), path.get(), bytes);
    }

    private void grow(PersistentVolumeClaim claim) {
        ObjectKey name = ObjectKey.ofCluster(claim.getSpec().getVolumeName());
        Optional<PersistentVolume> ours = api.find(PersistentVolume.class, name)
                .filter(volume -> VolumeDeleter.isOurs(volume) && VolumeMatch.isFor(volume, claim));
        if (ours.isEmpty()) {
            return;
        }
        boolean isLimited = limit(ours.get(), VolumeProvisioner.bytes(claim));
        Quantity size = claim.getSpec().getResources().getRequests().get(STORAGE);
        api.change(
                PersistentVolume.class,
                name,
                volume -> new PersistentVolumeBuilder(volume)
                        .editSpec()
                        .addToCapacity(STORAGE, size)
                        .endSpec()
                        .build());
        api.changeStatus(
                claim,
                live -> new PersistentVolumeClaimBuilder(live)
                        .editStatus()
                        .addToCapacity(STORAGE, size)
                        .endStatus()
                        .build());
        events.normal(
                claim, "VolumeResizeSuccessful", "Resize volume succeeded; " + VolumeProvisioner.aboutSize(isLimited));
    }
}
