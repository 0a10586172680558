package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.replication.VolumeSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps each volume's {@link VolumeSpec} up to date, and completes its expansion and deletion. It never changes a record. One thread. */
final class SpecReconciler {
    private static final Duration WAITING_INTERVAL = Duration.ofSeconds(2);
    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(10);
    private static final String IN_USE = "kubernetes.io/pv-protection";

    private final StorageContext context;
    private final Supplier<CopyFailover> newFailover;
    private final InstantSource clock;
    private final Map<ObjectKey, CopyFailover> failovers = new HashMap<>();

    SpecReconciler(StorageContext context, Supplier<CopyFailover> newFailover, InstantSource clock) {
        this.context = context;
        this.newFailover = newFailover;
        this.clock = clock;
    }

    Result reconcile(ObjectKey key) {
        PersistentVolume object = context.volumes()
                .find(key)
                .filter(PersistentVolumes::isReplicated)
                .orElse(null);
        ReplicatedVolume volume =
                object == null ? null : PersistentVolumes.read(object).orElse(null);
        if (object == null || updateFinalizer(object, volume) || volume == null) {
            failovers.remove(key);
            return Result.done();
        }
        ClassSettings settings = context.settingsOf(object);
        Optional<PersistentVolumeClaim> claim = context.claimOf(object);
        CopyFailover failover = failovers.computeIfAbsent(key, _ -> newFailover.get());
        String interval = Long.toString(intervalsSinceCreation(object, settings.verifyEvery()));
        boolean isVerificationDue = !interval.equals(
                VolumeAnnotations.of(object, ReplicatedVolume.VERIFY).orElse("0"));
        var spec = new VolumeSpec(
                volume.spec().storage(),
                size(object, volume, claim),
                failover.reconcile(
                        volume,
                        settings,
                        claim.map(ObjectKey::of).map(context::podsOf).orElse(List.of())),
                volume.spec().verification() + (isVerificationDue ? 1 : 0),
                VolumeAnnotations.of(object, PersistentVolumes.SOURCE).orElse(""),
                volume.spec().deleting() || isDiscarded(object));
        PersistentVolume following =
                claim.map(found -> KeptVolumes.following(object, found)).orElse(object);
        if (!spec.equals(volume.spec()) || !following.equals(object)) {
            // A conflict means that the decision is outdated.
            context.api()
                    .update(PersistentVolumes.annotated(
                            PersistentVolumes.annotated(following, ReplicatedVolume.VERIFY, interval),
                            ReplicatedVolume.SPEC,
                            ReplicationJson.write(spec)));
        } else if (volume.ownerReport().results().sizeBytes() >= spec.sizeBytes()) {
            claim.filter(VolumeMatch::wantsToGrow).ifPresent(found -> completeExpansion(object, found));
        }
        return Result.again(failover.isWaiting() ? WAITING_INTERVAL : IDLE_INTERVAL);
    }

    /** A claim may lower a request that did not fit. */
    private static long size(PersistentVolume object, ReplicatedVolume volume, Optional<PersistentVolumeClaim> claim) {
        long reached = volume.reports().copies().values().stream()
                .mapToLong(report -> report.results().sizeBytes())
                .max()
                .orElse(0);
        return Math.max(
                Math.max(PersistentVolumes.deviceBytes(object), reached),
                claim.map(VolumeMatch::requested)
                        .map(PersistentVolumes::deviceBytes)
                        .orElse(0L));
    }

    private long intervalsSinceCreation(PersistentVolume object, Duration interval) {
        Instant created = Instant.parse(object.getMetadata().getCreationTimestamp());
        return interval.isZero()
                ? 0
                : Duration.between(created, clock.instant()).dividedBy(interval);
    }

    private void completeExpansion(PersistentVolume object, PersistentVolumeClaim claim) {
        Quantity size = claim.getSpec().getResources().getRequests().get(PersistentVolumes.STORAGE);
        context.api()
                .change(
                        object,
                        live -> new PersistentVolumeBuilder(live)
                                .editSpec()
                                .addToCapacity(PersistentVolumes.STORAGE, size)
                                .endSpec()
                                .build());
        context.api()
                .changeStatus(
                        claim,
                        live -> new PersistentVolumeClaimBuilder(live)
                                .editStatus()
                                .addToCapacity(PersistentVolumes.STORAGE, size)
                                .endStatus()
                                .build());
        context.events().normal(claim, "VolumeResizeSuccessful", "Resize volume succeeded");
    }

    /** Returns true if the data is to be deleted: that of a deleted claim, or of an abandoned restore or migration. */
    private boolean isDiscarded(PersistentVolume object) {
        if (!"Delete".equals(object.getSpec().getPersistentVolumeReclaimPolicy())) {
            return false;
        }
        if (Optional.ofNullable(object.getSpec().getClaimRef())
                .map(ObjectReference::getUid)
                .orElse("")
                .isEmpty()) {
            return object.isMarkedForDeletion()
                    && VolumeAnnotations.of(object, ReplicatedVolume.FILL_ON).isPresent();
        }
        return object.getStatus() != null
                && "Released".equals(object.getStatus().getPhase())
                && VolumeMatch.claimKey(object)
                        .flatMap(key -> context.api().find(PersistentVolumeClaim.class, key))
                        .filter(claim -> object.getMetadata()
                                .getName()
                                .equals(claim.getSpec().getVolumeName()))
                        .isEmpty();
    }

    /** Returns true if it has changed the object. */
    private boolean updateFinalizer(PersistentVolume object, @Nullable ReplicatedVolume volume) {
        boolean isDeleting = volume != null && (volume.spec().deleting() || isDiscarded(object));
        boolean isDeleted = isDeleting
                && volume != null
                && volume.record()
                        .allCopies()
                        .allMatch(copy -> copy.state() == Copy.State.DELETED
                                || copy.revoked()
                                || context.node(copy.node()).isEmpty());
        boolean isHeld = object.hasFinalizer(ReplicatedVolume.PROVISIONER);
        var metadata = new PersistentVolumeBuilder(object).editMetadata();
        if (!object.isMarkedForDeletion() && isDeleted) {
            context.api().delete(object, ObjectApi.Dependents.BACKGROUND);
        } else if (!object.isMarkedForDeletion() && !isHeld) {
            context.api()
                    .update(metadata.addToFinalizers(ReplicatedVolume.PROVISIONER)
                            .endMetadata()
                            .build());
        } else if (object.isMarkedForDeletion() && isHeld && (isDeleting ? isDeleted : !object.hasFinalizer(IN_USE))) {
            context.api()
                    .update(metadata.removeFromFinalizers(ReplicatedVolume.PROVISIONER)
                            .endMetadata()
                            .build());
        } else {
            return false;
        }
        return true;
    }
}
