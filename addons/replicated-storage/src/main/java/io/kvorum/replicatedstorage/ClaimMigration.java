package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.replication.VolumeRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves a claim from a local-path volume to a new replicated one. A claim's class and volume are immutable, so it is deleted, which also keeps its
 * pods from starting, and created again. The progress is in an annotation of the old volume, whose data is never changed. One thread.
 */
record ClaimMigration(StorageContext context, InstantSource clock) {
    private static final String PROGRESS = "kvorum.io/migration";
    private static final String NODE = "local.path.provisioner/selected-node";
    private static final String IN_USE = "kubernetes.io/pvc-protection";

    private static final Duration PLACEMENT_TIMEOUT = Duration.ofMinutes(1);
    /** Each repetition can restart the claim's pods. */
    private static final int MAX_REPETITIONS = 5;

    /**
     * The state after the preparation.
     *
     * @param claim as JSON
     * @param result the volume that the claim gets; empty until the copy has ended
     * @param repetitions how often another controller has created the claim first, with another class; null for none
     */
    record Progress(
            String claim,
            String policy,
            String result,
            String error,
            @Nullable Integer repetitions) {
        Progress ended(String volume, String failure) {
            return new Progress(claim, policy, volume, failure, repetitions);
        }
    }

    static ObjectKey reservedFor(ObjectKey claim) {
        return new ObjectKey(claim.namespace(), claim.name().replace(ReplicatedVolume.MIGRATING, ""));
    }

    static boolean isRequested(PersistentVolume volume) {
        return Stream.of(ReplicatedVolume.MIGRATE_TO, PROGRESS)
                .anyMatch(volume.getMetadata().getAnnotations()::containsKey);
    }

    Result reconcile(ObjectKey key) {
        PersistentVolume old = context.api()
                .find(PersistentVolume.class, key)
                .filter(ClaimMigration::isRequested)
                .orElse(null);
        if (old == null) {
            return Result.done();
        }
        Optional<Progress> progress =
                VolumeAnnotations.of(old, PROGRESS).flatMap(text -> ReplicationJson.read(text, Progress.class));
        if (progress.isEmpty()) {
            try {
                prepare(old);
            } catch (IllegalArgumentException e) {
                finish(old, String.valueOf(e.getMessage()));
            }
        } else if (progress.get().result().isEmpty()) {
            copy(old, progress.get());
        } else if (original(progress.get()).map(this::stopPods).orElse(true)) {
            replaceClaim(old, progress.get());
        }
        return Result.again(Duration.ofSeconds(1));
    }

    private void prepare(PersistentVolume old) {
        PersistentVolumeClaim claim = context.claimOf(old)
                .filter(found -> !found.isMarkedForDeletion())
                .orElseThrow(() -> new IllegalArgumentException("the volume is not bound to a claim"));
        if (!context.podsOf(ObjectKey.of(claim)).stream().allMatch(StorageContext::hasController)
                || !List.of(IN_USE).containsAll(claim.getFinalizers())
                || claim.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> owner.getKind().equals("Pod"))) {
            throw new IllegalArgumentException(
                    "the claim is ephemeral, has a finalizer, or is used by a pod that no controller would create again");
        }
        ClassSettings settings = ClassSettings.of(VolumeAnnotations.of(old, ReplicatedVolume.MIGRATE_TO)
                .flatMap(context::replicatedClass)
                .orElseThrow(() -> new IllegalArgumentException("the StorageClass does not exist")));
        PersistentVolume target = target(old).orElseGet(() -> context.api().create(newTarget(old, claim, settings)));
        if (target.isMarkedForDeletion()) {
            return;
        }
        Optional<VolumeRecord> record = PersistentVolumes.read(target).map(ReplicatedVolume::record);
        problem(old, target).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        if (record.filter(found -> found.isRedundant() && found.formatted()).isPresent()) {
            save(
                    PersistentVolumes.withPolicy(old, "Retain"),
                    new Progress(Json.text(claim), old.getSpec().getPersistentVolumeReclaimPolicy(), "", "", null));
        } else if (record.flatMap(VolumeRecord::peer).isEmpty()
                && Instant.parse(target.getMetadata().getCreationTimestamp())
                        .plus(PLACEMENT_TIMEOUT)
                        .isBefore(clock.instant())) {
            throw new IllegalArgumentException(new CopyPlacement(context, settings, context.replicated())
                    .shortage(PersistentVolumes.deviceBytes(target)));
        }
    }

    private PersistentVolume newTarget(PersistentVolume old, PersistentVolumeClaim claim, ClassSettings settings) {
        return PersistentVolumes.forClaim(targetName(old), claim, settings.storageClass())
                .editMetadata()
                .addToAnnotations(ReplicatedVolume.FILL_ON, nodeOf(old))
                .addToAnnotations(
                        VolumeAnnotations.DATA_ORIGIN,
                        VolumeAnnotations.of(old, VolumeAnnotations.DATA_ORIGIN)
                                .orElse(old.getMetadata().getName()))
                .endMetadata()
                .editSpec()
                .withPersistentVolumeReclaimPolicy("Delete")
                .withClaimRef(reference(claim, ReplicatedVolume.MIGRATING))
                .endSpec()
                .build();
    }

    private String nodeOf(PersistentVolume old) {
        return VolumeAnnotations.of(old, NODE)
                .or(() -> context.nodes().all().stream()
                        .filter(node -> VolumeMatch.isReachable(old, node))
                        .map(node -> node.getMetadata().getName())
                        .findFirst())
                .orElse("");
    }

    private void copy(PersistentVolume old, Progress progress) {
        Optional<PersistentVolumeClaim> claim = original(progress);
        if (claim.isPresent() && !stopPods(claim.get())) {
            return;
        }
        Optional<PersistentVolume> target = target(old).filter(found -> !found.isMarkedForDeletion());
        Optional<String> problem =
                target.isEmpty() ? Optional.of("the new volume was deleted") : problem(old, target.get());
        if (problem.isPresent()) {
            save(old, progress.ended(old.getMetadata().getName(), problem.get()));
        } else if (target.flatMap(PersistentVolumes::read)
                .filter(volume -> volume.ownerReport().results().filled())
                .isPresent()) {
            save(old, progress.ended(targetName(old), ""));
        } else {
            String path = old.getSpec().getLocal() != null
                    ? old.getSpec().getLocal().getPath()
                    : old.getSpec().getHostPath().getPath();
            context.api()
                    .change(
                            target.orElseThrow(),
                            live -> PersistentVolumes.annotated(live, PersistentVolumes.SOURCE, path));
        }
    }

    /** Returns true when no pod uses the claim. The finalizer keeps a StatefulSet from creating an empty one in its place. */
    private boolean stopPods(PersistentVolumeClaim claim) {
        if (!claim.isMarkedForDeletion()) {
            context.api().delete(context.api().update(withFinalizer(claim, true)), ObjectApi.Dependents.ORPHAN);
        }
        context.podsOf(ObjectKey.of(claim)).stream()
                .filter(pod -> PodState.isScheduled(pod) && !PodState.isDeleting(pod))
                .forEach(pod -> context.api().delete(pod, ObjectApi.Dependents.BACKGROUND));
        return claim.isMarkedForDeletion()
                && List.of(ReplicatedVolume.PROVISIONER).containsAll(claim.getFinalizers());
    }

    private Optional<String> problem(PersistentVolume old, PersistentVolume target) {
        return PersistentVolumes.read(target)
                .map(volume -> volume.record().owner().node().equals(nodeOf(old))
                        ? volume.ownerReport().problem()
                        : "its node failed")
                .filter(text -> !text.isEmpty());
    }

    private void replaceClaim(PersistentVolume old, Progress progress) {
        PersistentVolumeClaim saved = Json.read(progress.claim(), PersistentVolumeClaim.class);
        // If a StatefulSet creates the claim first, it must get this volume too.
        PersistentVolume result = reserve(saved, progress);
        original(progress).ifPresent(claim -> context.api().update(withFinalizer(claim, false)));
        Map<String, String> annotations = new TreeMap<>(saved.getMetadata().getAnnotations());
        annotations
                .keySet()
                .removeAll(List.of(
                        VolumeAnnotations.SELECTED_NODE,
                        VolumeAnnotations.PROVISIONER,
                        VolumeAnnotations.OLD_PROVISIONER,
                        VolumeAnnotations.BIND_COMPLETED,
                        VolumeAnnotations.BOUND_BY_CONTROLLER));
        context.api()
                .createIfAbsent(new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withNamespace(saved.getMetadata().getNamespace())
                        .withName(saved.getMetadata().getName())
                        .withLabels(saved.getMetadata().getLabels())
                        .withAnnotations(annotations)
                        .withOwnerReferences(saved.getMetadata().getOwnerReferences())
                        .endMetadata()
                        .withNewSpecLike(saved.getSpec())
                        .withVolumeName(progress.result())
                        .withStorageClassName(result.getSpec().getStorageClassName())
                        .endSpec()
                        .build());
        PersistentVolume reserved = reserve(saved, progress);
        // Until the new claim is bound, the policy Delete could apply to the previous one.
        if (original(progress).isEmpty()
                && reserved.getSpec().getClaimRef().getUid() != null
                && "Bound".equals(reserved.getStatus().getPhase())
                && !repeatForWrongClass(old, progress, reserved)) {
            context.api().change(reserved, live -> PersistentVolumes.withPolicy(live, progress.policy()));
            finish(old, progress.error());
        }
    }

    /** Replaces the claim again if a StatefulSet was faster, because the class of its template would decide about expansion. */
    private boolean repeatForWrongClass(PersistentVolume old, Progress progress, PersistentVolume bound) {
        PersistentVolumeClaim saved = Json.read(progress.claim(), PersistentVolumeClaim.class);
        int repetitions = Objects.requireNonNullElse(progress.repetitions(), 0);
        Optional<String> wrong = context.api()
                .find(PersistentVolumeClaim.class, ObjectKey.of(saved))
                .filter(claim -> !Objects.equals(
                        VolumeMatch.className(claim), bound.getSpec().getStorageClassName()))
                .map(claim -> claim.getMetadata().getUid())
                .filter(bound.getSpec().getClaimRef().getUid()::equals);
        if (wrong.isEmpty() || !progress.error().isEmpty() || repetitions >= MAX_REPETITIONS) {
            return false;
        }
        saved.getMetadata().setUid(wrong.get());
        save(old, new Progress(Json.text(saved), progress.policy(), progress.result(), "", repetitions + 1));
        return true;
    }

    private PersistentVolume reserve(PersistentVolumeClaim saved, Progress progress) {
        return context.api()
                .change(PersistentVolume.class, ObjectKey.ofCluster(progress.result()), live -> {
                    String uid = Optional.ofNullable(live.getSpec().getClaimRef())
                            .map(ObjectReference::getUid)
                            .orElse(saved.getMetadata().getUid());
                    return !uid.equals(saved.getMetadata().getUid())
                            ? live
                            : new PersistentVolumeBuilder(PersistentVolumes.withPolicy(live, "Retain"))
                                    .editMetadata()
                                    .removeFromAnnotations(ReplicatedVolume.FILL_ON)
                                    .removeFromAnnotations(PersistentVolumes.SOURCE)
                                    .endMetadata()
                                    .editSpec()
                                    .withClaimRef(reference(saved, ""))
                                    .endSpec()
                                    .build();
                })
                .orElseThrow();
    }

    private void finish(PersistentVolume old, String error) {
        if (!error.isEmpty()) {
            target(old)
                    .filter(target -> VolumeAnnotations.of(target, ReplicatedVolume.FILL_ON)
                            .isPresent())
                    .ifPresent(target -> context.api().delete(target, ObjectApi.Dependents.BACKGROUND));
            context.events().warning(old, "MigrationFailed", error);
        }
        context.api()
                .change(
                        old,
                        live -> new PersistentVolumeBuilder(PersistentVolumes.annotated(
                                        live, ReplicatedVolume.MIGRATION_ERROR, error.isEmpty() ? null : error))
                                .editMetadata()
                                .removeFromAnnotations(PROGRESS)
                                .removeFromAnnotations(ReplicatedVolume.MIGRATE_TO)
                                .endMetadata()
                                .build());
    }

    private Optional<PersistentVolumeClaim> original(Progress progress) {
        PersistentVolumeClaim saved = Json.read(progress.claim(), PersistentVolumeClaim.class);
        return context.api()
                .find(PersistentVolumeClaim.class, ObjectKey.of(saved))
                .filter(live ->
                        live.getMetadata().getUid().equals(saved.getMetadata().getUid()));
    }

    private Optional<PersistentVolume> target(PersistentVolume old) {
        return context.api().find(PersistentVolume.class, ObjectKey.ofCluster(targetName(old)));
    }

    private void save(PersistentVolume old, Progress progress) {
        context.api().update(PersistentVolumes.annotated(old, PROGRESS, ReplicationJson.write(progress)));
    }

    private static String targetName(PersistentVolume old) {
        return "pvc-" + old.getMetadata().getUid();
    }

    private static PersistentVolumeClaim withFinalizer(PersistentVolumeClaim claim, boolean isHeld) {
        var metadata = new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .removeFromFinalizers(ReplicatedVolume.PROVISIONER);
        return (isHeld ? metadata.addToFinalizers(ReplicatedVolume.PROVISIONER) : metadata)
                .endMetadata()
                .build();
    }

    private static ObjectReference reference(PersistentVolumeClaim claim, String suffix) {
        return new ObjectReferenceBuilder()
                .withNamespace(claim.getMetadata().getNamespace())
                .withName(claim.getMetadata().getName() + suffix)
                .build();
    }
}
