package io.kvorum.controllers.protection;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import java.util.stream.Stream;

/**
 * Keeps the finalizer {@code kubernetes.io/pv-protection} on a volume until it is deleted and no claim is bound to it. The
 * data is not touched. Reads volumes and claims; writes volumes.
 */
public final class VolumeProtectionController extends KeyedController {
    private static final String FINALIZER = "kubernetes.io/pv-protection";
    private static final String BY_VOLUME = "protection-volume";

    private final ControllerContext context;
    private final Informer<PersistentVolume> volumes;
    private final Informer<PersistentVolumeClaim> claims;

    public VolumeProtectionController(ControllerContext context) {
        super("pv-protection", 1);
        this.context = context;
        this.volumes = context.informers().of(PersistentVolume.class);
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        claims.addIndex(
                BY_VOLUME,
                claim -> Stream.ofNullable(claim.getSpec().getVolumeName()).toList());
        follow(volumes);
        claims.onChange((before, after) -> {
            if (after == null && before != null && before.getSpec().getVolumeName() != null) {
                enqueue(ObjectKey.ofCluster(before.getSpec().getVolumeName()));
            }
        });
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        volumes.find(key)
                .filter(found ->
                        found.getMetadata().getDeletionTimestamp() == null && !Finalizers.has(found, FINALIZER))
                .ifPresent(found -> Finalizers.add(context.api(), found, FINALIZER));
        volumes.find(key)
                .filter(volume -> Finalizers.isHeldBy(volume, FINALIZER) && !isBound(volume))
                .ifPresent(volume -> Finalizers.remove(context.api(), volume, FINALIZER));
        return Result.done();
    }

    /**
     * Returns true if a claim is bound to the volume. The volume's phase is ignored, because it may be stale after the claim's deletion.
     */
    private boolean isBound(PersistentVolume volume) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        boolean isHeld = VolumeMatch.claimKey(volume)
                .flatMap(key -> context.api().findCurrent(PersistentVolumeClaim.class, key))
                .filter(claim -> holder.getUid() == null
                        || holder.getUid().equals(claim.getMetadata().getUid()))
                .isPresent();
        String name = volume.getMetadata().getName();
        return isHeld
                || claims.byIndex(BY_VOLUME, name).stream()
                        .anyMatch(claim -> VolumeAnnotations.of(claim, VolumeAnnotations.BIND_COMPLETED)
                                .isPresent());
    }
}
