package io.kvorum.controllers.volume;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.replication.ReplicatedVolume;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Sets the phase of each PersistentVolume: Available, Bound, or Released if no claim has the UID that it refers to. The data of a
 * released volume is left to its provisioner, which applies the reclaim policy. Reads claims and volumes; writes the volumes.
 */
public final class VolumePhases extends KeyedController {
    private static final String RETAIN = "Retain";
    private static final String LOCAL_PATH = "rancher.io/local-path";
    private static final String BY_CLAIM_UID = "phases-claim-uid";

    private final ControllerContext context;
    private final Informer<PersistentVolume> volumes;
    private final Informer<PersistentVolumeClaim> claims;
    private final DeletedClaims deleted = new DeletedClaims();
    /** The UIDs of the volumes that were neither bound nor released when this controller started. */
    private final Set<String> unboundAtStart = ConcurrentHashMap.newKeySet();

    public VolumePhases(ControllerContext context) {
        super("persistentvolume-phases", 1);
        this.context = context;
        this.volumes = context.informers().of(PersistentVolume.class);
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        volumes.addIndex(
                BY_CLAIM_UID,
                volume -> Optional.ofNullable(volume.getSpec().getClaimRef()).map(ObjectReference::getUid).stream()
                        .toList());
        follow(volumes);
        claims.onChange((before, after) -> {
            PersistentVolumeClaim claim = newest(before, after);
            if (after == null) {
                deleted.add(claim);
            }
            if (VolumeMatch.hasVolume(claim)) {
                enqueue(ObjectKey.ofCluster(claim.getSpec().getVolumeName()));
            }
            volumes.byIndex(BY_CLAIM_UID, claim.getMetadata().getUid())
                    .forEach(volume -> enqueue(ObjectKey.of(volume)));
        });
    }

    @Override
    public void start() {
        volumes.all().stream()
                .filter(VolumePhases::isUnbound)
                .forEach(volume -> unboundAtStart.add(volume.getMetadata().getUid()));
        super.start();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        volumes.find(key).ifPresent(this::judge);
        return Result.done();
    }

    private void judge(PersistentVolume volume) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        if (holder == null || holder.getUid() == null || holder.getUid().isEmpty()) {
            say(volume, "Available", "");
            return;
        }
        Optional<PersistentVolumeClaim> claim = VolumeMatch.claimKey(volume).flatMap(key -> claimOf(key, holder));
        if (claim.isEmpty()) {
            if (mustRetain(volume) && !deleted.contains(holder.getUid())) {
                retain(volume);
            } else if (!hasPhase(volume, "Failed")) {
                release(volume);
            }
        } else if (volume.getMetadata().getName().equals(claim.get().getSpec().getVolumeName())) {
            say(volume, "Bound", "");
        } else if (isSurplus(volume, claim.get())) {
            say(volume, "Released", "");
        } else if (VolumeMatch.hasVolume(claim.get())
                && VolumeAnnotations.of(volume, VolumeAnnotations.BOUND_BY_CONTROLLER)
                        .isPresent()) {
            unbind(volume, holder);
        }
    }

    /**
     * Returns true if the release of a volume that was restored without its claim must not delete its data. This applies to Kvorum's own
     * volumes, and to those that were already unbound at startup, because a restart or an upgrade must not delete data.
     */
    private boolean mustRetain(PersistentVolume volume) {
        return isUnbound(volume)
                && "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())
                && (unboundAtStart.contains(volume.getMetadata().getUid())
                        || VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                                .filter(List.of(LOCAL_PATH, ReplicatedVolume.PROVISIONER)::contains)
                                .isPresent());
    }

    private static boolean isUnbound(PersistentVolume volume) {
        return Stream.of("Bound", "Released", "Failed").noneMatch(phase -> hasPhase(volume, phase));
    }

    /** Changes the reclaim policy, which every provisioner and release honours. The change causes the next reconciliation. */
    private void retain(PersistentVolume volume) {
        context.api()
                .update(new PersistentVolumeBuilder(volume)
                        .editSpec()
                        .withPersistentVolumeReclaimPolicy(RETAIN)
                        .endSpec()
                        .build());
        context.events()
                .warning(
                        volume,
                        "VolumeRetained",
                        "no claim has the UID in spec.claimRef, so the reclaim policy was changed "
                                + "to Retain; remove spec.claimRef.uid to bind the volume to a restored claim");
    }

    /** Removes the binder's reservation for a claim that is bound to a different volume. */
    private void unbind(PersistentVolume volume, ObjectReference holder) {
        context.api()
                .change(
                        PersistentVolume.class,
                        ObjectKey.of(volume),
                        live -> holder.equals(live.getSpec().getClaimRef())
                                ? new PersistentVolumeBuilder(live)
                                        .editMetadata()
                                        .removeFromAnnotations(VolumeAnnotations.BOUND_BY_CONTROLLER)
                                        .endMetadata()
                                        .editSpec()
                                        .withClaimRef(null)
                                        .endSpec()
                                        .build()
                                : live);
    }

    /** Returns true if the volume was provisioned for a claim that has since been bound to another volume. */
    private static boolean isSurplus(PersistentVolume volume, PersistentVolumeClaim claim) {
        return VolumeMatch.hasVolume(claim)
                && "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())
                && VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                        .isPresent();
    }

    /**
     * Returns the referenced claim. Confirms with the API server, because a stale cache must not cause the release of a volume whose
     * claim exists.
     */
    private Optional<PersistentVolumeClaim> claimOf(ObjectKey key, ObjectReference holder) {
        return claims.find(key)
                .filter(claim -> isNamed(holder, claim))
                .or(() -> context.api()
                        .findCurrent(PersistentVolumeClaim.class, key)
                        .filter(claim -> isNamed(holder, claim)));
    }

    private static boolean isNamed(ObjectReference holder, PersistentVolumeClaim claim) {
        return claim.getMetadata().getUid().equals(holder.getUid());
    }

    private void release(PersistentVolume volume) {
        String policy = volume.getSpec().getPersistentVolumeReclaimPolicy();
        boolean isLeftToOthers = policy == null
                || policy.equals(RETAIN)
                || (policy.equals("Delete") && volume.getSpec().getCsi() != null)
                || VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                        .isPresent();
        if (isLeftToOthers) {
            say(volume, "Released", "");
            return;
        }
        String why = ("reclaim policy %s is not supported for this volume; delete the volume when its data is no "
                        + "longer needed")
                .formatted(policy);
        if (say(volume, "Failed", why)) {
            context.events().warning(volume, "VolumeFailed" + policy, why);
        }
    }

    private static boolean hasPhase(PersistentVolume volume, String phase) {
        return volume.getStatus() != null && phase.equals(volume.getStatus().getPhase());
    }

    /** Sets the volume's phase and message; returns false if the status already has them. */
    private boolean say(PersistentVolume volume, String phase, String message) {
        if (hasPhase(volume, phase)) {
            return false;
        }
        context.api()
                .changeStatus(
                        PersistentVolume.class,
                        ObjectKey.of(volume),
                        // A stale decision could release a volume that a user has just given to another claim.
                        live -> !Objects.equals(
                                        live.getSpec().getClaimRef(),
                                        volume.getSpec().getClaimRef())
                                ? live
                                : new PersistentVolumeBuilder(live)
                                        .editOrNewStatus()
                                        .withPhase(phase)
                                        .withMessage(message.isEmpty() ? null : message)
                                        .endStatus()
                                        .build());
        return true;
    }
}
