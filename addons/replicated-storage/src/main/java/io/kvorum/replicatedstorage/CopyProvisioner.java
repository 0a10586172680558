package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Writes the first record of a volume, for a pending claim or for a restore or migration. One thread, so that no port is assigned twice. */
record CopyProvisioner(StorageContext context, RandomGenerator random) {
    private static final Set<String> MODES = Set.of("ReadWriteOnce", "ReadWriteOncePod");
    private static final Duration RETRY = Duration.ofSeconds(30);

    /** @param key of a claim or a PersistentVolume */
    Result reconcile(ObjectKey key) {
        Optional<PersistentVolumeClaim> claim = context.claims().find(key).filter(context::isPending);
        Optional<PersistentVolume> volume = context.volumes().find(key).filter(CopyProvisioner::needsRecord);
        try {
            claim.ifPresent(this::provision);
            volume.ifPresent(this::initialize);
            return Result.done();
        } catch (IllegalArgumentException e) {
            Stream.concat(claim.stream(), volume.stream())
                    .forEach(object ->
                            context.events().warning(object, "ProvisioningFailed", String.valueOf(e.getMessage())));
            claim.ifPresent(found -> context.api()
                    .change(
                            found,
                            live -> new PersistentVolumeClaimBuilder(live)
                                    .editMetadata()
                                    .removeFromAnnotations(VolumeAnnotations.SELECTED_NODE)
                                    .endMetadata()
                                    .build()));
            return Result.again(RETRY);
        }
    }

    static boolean needsRecord(PersistentVolume volume) {
        Map<String, String> annotations = volume.getMetadata().getAnnotations();
        return annotations.containsKey(ReplicatedVolume.FILL_ON)
                && !annotations.containsKey(ReplicatedVolume.RECORD)
                && volume.getMetadata().getDeletionTimestamp() == null;
    }

    private void provision(PersistentVolumeClaim claim) {
        if (!MODES.containsAll(claim.getSpec().getAccessModes())
                || "Block".equals(claim.getSpec().getVolumeMode())
                || claim.getSpec().getSelector() != null
                || claim.getSpec().getDataSource() != null
                || claim.getSpec().getDataSourceRef() != null) {
            throw new IllegalArgumentException(
                    "a replicated volume is a ReadWriteOnce or ReadWriteOncePod file system, without a selector or data source");
        }
        ClassSettings settings = ClassSettings.of(
                context.replicatedClass(VolumeMatch.className(claim)).orElseThrow());
        Optional<String> selected = VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE);
        // The binder names the provisioner once it has found no existing volume.
        boolean isDue =
                VolumeAnnotations.of(claim, VolumeAnnotations.PROVISIONER).isPresent()
                        && (selected.isPresent() || !VolumeMatch.waitsForPod(settings.storageClass()));
        List<PersistentVolume> volumes = isDue ? liveVolumes() : context.replicated();
        String name = "pvc-" + claim.getMetadata().getUid();
        if (volumes.stream().anyMatch(volume -> volume.getMetadata().getName().equals(name))) {
            return;
        }
        var placement = new CopyPlacement(context, settings, volumes);
        long bytes = PersistentVolumes.deviceBytes(VolumeMatch.requested(claim));
        if (placement.largestVolumeBytes() < bytes) {
            throw new IllegalArgumentException(placement.shortage(bytes));
        }
        if (isDue) {
            String owner = selected.or(() -> placement.select(bytes, context.podsOf(ObjectKey.of(claim)), List.of()))
                    .orElseThrow();
            context.api()
                    .createIfAbsent(withRecord(
                            PersistentVolumes.forClaim(name, claim, settings.storageClass())
                                    .build(),
                            owner,
                            placement));
            context.events().normal(claim, "ProvisioningSucceeded", "Successfully provisioned volume " + name);
        }
    }

    /** One node is enough, because a restored site may have no other yet. */
    private void initialize(PersistentVolume volume) {
        var placement = new CopyPlacement(context, context.settingsOf(volume), liveVolumes());
        context.api()
                .change(
                        volume,
                        live -> needsRecord(live)
                                ? withRecord(
                                        live,
                                        VolumeAnnotations.of(live, ReplicatedVolume.FILL_ON)
                                                .orElseThrow(),
                                        placement)
                                : live);
    }

    private PersistentVolume withRecord(PersistentVolume volume, String owner, CopyPlacement placement) {
        ClassSettings settings = context.settingsOf(volume);
        long bytes = PersistentVolumes.deviceBytes(volume);
        if (placement.freeBytes(owner) < bytes) {
            throw new IllegalArgumentException(placement.shortage(bytes));
        }
        List<Pod> pods = VolumeMatch.claimKey(volume)
                .map(ClaimMigration::reservedFor)
                .map(context::podsOf)
                .orElse(List.of());
        List<Copy> copies = Stream.concat(Stream.of(owner), placement.select(bytes, pods, List.of(owner)).stream())
                .map(node -> Copy.on(node, true, random))
                .toList();
        var spec = new VolumeSpec(
                new VolumeSpec.Storage(placement.freeNumber(), settings.volumeGroup(), settings.resyncBytesPerSecond()),
                bytes,
                VolumeSpec.Placement.NONE,
                0,
                "",
                false);
        return new PersistentVolumeBuilder(volume)
                .editMetadata()
                .removeFromAnnotations(ReplicatedVolume.STAMP)
                .removeFromAnnotations(ReplicatedVolume.REPORTS)
                .addToAnnotations(ReplicatedVolume.RECORD, ReplicationJson.write(VolumeRecord.of(copies)))
                .addToAnnotations(ReplicatedVolume.SPEC, ReplicationJson.write(spec))
                .endMetadata()
                .build();
    }

    private List<PersistentVolume> liveVolumes() {
        return context.api()
                .client()
                .persistentVolumes()
                .withLabel(ReplicatedVolume.PROVISIONER)
                .list()
                .getItems();
    }
}
