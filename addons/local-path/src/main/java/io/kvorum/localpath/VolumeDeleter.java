package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a released volume with the reclaim policy Delete, including volumes that K3s provisioned. Its node first sets the directory aside;
 * a finalizer keeps the object until then. One thread per volume.
 */
final class VolumeDeleter {
    /** The standard finalizer of external provisioners. K3s's provisioner removes it. */
    static final String FINALIZER = "external-provisioner.volume.kubernetes.io/finalizer";

    private static final String IN_USE = "kubernetes.io/pv-protection";
    private static final String BY_DIRECTORY = "local-path-directory";

    private final ObjectApi api;
    private final NodeDirectories directories;
    private final EventRecorder events;
    private final Informer<PersistentVolume> volumes;
    private final DeletedClaims claims;
    private final InstantSource clock;

    VolumeDeleter(
            ObjectApi api,
            Informers informers,
            NodeDirectories directories,
            EventRecorder events,
            InstantSource clock) {
        this.api = api;
        this.directories = directories;
        this.events = events;
        this.volumes = informers.of(PersistentVolume.class);
        this.claims = new DeletedClaims(informers.of(PersistentVolumeClaim.class));
        this.clock = clock;
        volumes.addIndex(
                BY_DIRECTORY,
                volume -> pathOf(volume).map(VolumeDeleter::withParents).orElse(List.of()));
    }

    private static List<String> withParents(String path) {
        List<String> paths = new ArrayList<>(List.of(path));
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            paths.add(path.substring(0, slash));
        }
        return paths;
    }

    /**
     * Returns true if the volume needs reconciliation. A missing finalizer is added only when the volume is first seen, because another
     * provisioner with the same name would keep removing the finalizer.
     */
    static boolean concerns(PersistentVolume volume, boolean isNew) {
        boolean isHeldWrongly = isHeld(volume) != isToBeHeld(volume);
        return isOurs(volume) && (isDue(volume) || (isHeldWrongly && (isNew || isHeld(volume))));
    }

    static boolean isOurs(PersistentVolume volume) {
        return VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                .filter(LocalPathClass.PROVISIONER::equals)
                .isPresent();
    }

    private static boolean isDue(PersistentVolume volume) {
        return isOurs(volume)
                && goesWithItsClaim(volume)
                && phase(volume).equals("Released")
                && hadClaim(volume.getSpec().getClaimRef())
                && (!isBeingDeleted(volume) || isHeld(volume));
    }

    /** Returns true if the volume is to be deleted and belonged to an earlier claim with the same name as this claim. */
    static boolean isOfEarlierClaim(PersistentVolume volume, PersistentVolumeClaim claim) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        return isOurs(volume)
                && goesWithItsClaim(volume)
                && hadClaim(holder)
                && claim.getMetadata().getNamespace().equals(holder.getNamespace())
                && claim.getMetadata().getName().equals(holder.getName())
                && !claim.getMetadata().getUid().equals(holder.getUid());
    }

    private static String phase(PersistentVolume volume) {
        String phase = volume.getStatus() == null ? null : volume.getStatus().getPhase();
        return phase == null ? "Pending" : phase;
    }

    private static boolean goesWithItsClaim(PersistentVolume volume) {
        return "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy());
    }

    private static boolean isBeingDeleted(PersistentVolume volume) {
        return volume.getMetadata().getDeletionTimestamp() != null;
    }

    private static boolean isHeld(PersistentVolume volume) {
        return volume.getMetadata().getFinalizers().contains(FINALIZER);
    }

    /**
     * Returns true if the volume should have the finalizer. A volume that is deleted before it was ever bound, such as one from a
     * backup, keeps its directory. No finalizer can be added to a terminating volume.
     */
    private static boolean isToBeHeld(PersistentVolume volume) {
        if (!goesWithItsClaim(volume)) {
            return false;
        }
        boolean neverHadClaim = List.of("Pending", "Available").contains(phase(volume))
                && !volume.getMetadata().getFinalizers().contains(IN_USE);
        return !isBeingDeleted(volume) || (isHeld(volume) && !neverHadClaim);
    }

    /** Returns true if the claim reference has a UID. A user who reclaims a volume clears its claim reference. */
    private static boolean hadClaim(@Nullable ObjectReference holder) {
        return holder != null && holder.getUid() != null && !holder.getUid().isEmpty();
    }

    Result remove(ObjectKey key) {
        Optional<PersistentVolume> found = volumes.find(key);
        found.filter(volume -> isOurs(volume) && isHeld(volume) != isToBeHeld(volume))
                .ifPresent(volume -> hold(volume, isToBeHeld(volume)));
        found.filter(VolumeDeleter::isDue)
                .flatMap(this::announce)
                .filter(volume -> !isClaimed(volume))
                .ifPresent(this::remove);
        return Result.done();
    }

    /**
     * Records in the volume's status that the deletion of its data starts. This write succeeds only while this server is
     * the leader and has quorum. Returns the current volume; empty if it is no longer to be deleted, for example because a user has
     * reclaimed it.
     */
    private Optional<PersistentVolume> announce(PersistentVolume seen) {
        String message = "deletion of its directory started at " + clock.instant();
        return api.changeStatus(
                        PersistentVolume.class,
                        ObjectKey.of(seen),
                        volume -> isDue(volume)
                                ? new PersistentVolumeBuilder(volume)
                                        .editStatus()
                                        .withMessage(message)
                                        .endStatus()
                                        .build()
                                : volume)
                .filter(volume ->
                        isDue(volume) && message.equals(volume.getStatus().getMessage()));
    }

    private void hold(PersistentVolume volume, boolean isHeld) {
        api.change(PersistentVolume.class, ObjectKey.of(volume), live -> {
            List<String> finalizers = new ArrayList<>(live.getMetadata().getFinalizers());
            finalizers.remove(FINALIZER);
            if (isHeld) {
                finalizers.add(FINALIZER);
            }
            return new PersistentVolumeBuilder(live)
                    .editMetadata()
                    .withFinalizers(finalizers)
                    .endMetadata()
                    .build();
        });
    }

    private boolean isClaimed(PersistentVolume volume) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        if (!hadClaim(holder)) {
            return false;
        }
        return VolumeMatch.claimKey(volume)
                .flatMap(key -> api.find(PersistentVolumeClaim.class, key))
                .filter(claim ->
                        volume.getMetadata().getName().equals(claim.getSpec().getVolumeName()))
                .isPresent();
    }

    private void remove(PersistentVolume volume) {
        Optional<String> path = pathOf(volume);
        boolean isShared = VolumeMatch.requiredNodes(volume).isEmpty();
        Optional<Node> node = isShared ? directories.anyNode() : directories.nodeOf(volume);
        if (isShared && node.isEmpty()) {
            throw new IllegalStateException("no node is Ready to delete the directory of "
                    + volume.getMetadata().getName());
        }
        if (path.isPresent() && node.isPresent() && !isNamedByAnother(volume, path.get())) {
            try {
                directories.remove(volume, node.get().getMetadata().getName(), path.get(), claims.of(volume));
            } catch (RuntimeException e) { // reported as an Event on the volume, and retried
                events.warning(volume, "VolumeFailedDelete", String.valueOf(e.getMessage()));
                throw e;
            }
        }
        // the node was deleted, so the directory is unreachable and only the object remains
        api.delete(volume, ObjectApi.Dependents.BACKGROUND);
        if (isHeld(volume)) {
            hold(volume, false);
        }
    }

    /**
     * Returns true if another PersistentVolume uses this directory or one below it. Users copy a PersistentVolume to give its data to
     * another claim, and then delete the original.
     */
    private boolean isNamedByAnother(PersistentVolume volume, String path) {
        return volumes.byIndex(BY_DIRECTORY, path).stream()
                .anyMatch(other -> !ObjectKey.of(other).equals(ObjectKey.of(volume)));
    }

    static Optional<String> pathOf(PersistentVolume volume) {
        return volume.getSpec().getLocal() != null
                ? Optional.of(volume.getSpec().getLocal().getPath())
                : Optional.ofNullable(volume.getSpec().getHostPath()).map(source -> source.getPath());
    }
}
