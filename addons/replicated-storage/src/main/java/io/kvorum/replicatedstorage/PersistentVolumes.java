package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.LocalVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumePaths;
import java.math.BigDecimal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds and reads the PersistentVolumes of replicated volumes. Pure functions. */
final class PersistentVolumes {
    /** The directory whose files a migration copies, once its pods have stopped. */
    static final String SOURCE = "kvorum.io/fill-from";

    static final String STORAGE = "storage";
    /** LVM's default extent. */
    private static final long ALIGNMENT_BYTES = 4 << 20;

    private static final long MIN_BYTES = 32 << 20;
    private static final BigDecimal MAX_BYTES = BigDecimal.valueOf(1L << 50);

    private PersistentVolumes() {}

    static boolean isReplicated(PersistentVolume volume) {
        return volume.getMetadata().getLabels().containsKey(ReplicatedVolume.PROVISIONER);
    }

    static Optional<ReplicatedVolume> read(PersistentVolume volume) {
        return ReplicatedVolume.of(
                volume.getMetadata().getName(), volume.getMetadata().getAnnotations());
    }

    static long deviceBytes(BigDecimal requested) {
        return Math.max(
                MIN_BYTES, Math.ceilDiv(requested.min(MAX_BYTES).longValue(), ALIGNMENT_BYTES) * ALIGNMENT_BYTES);
    }

    static long deviceBytes(PersistentVolume volume) {
        return deviceBytes(
                Quantity.getAmountInBytes(volume.getSpec().getCapacity().get(STORAGE)));
    }

    /** A node affinity is required and immutable, so this one matches every node, and the scheduler reads the record instead. */
    static PersistentVolumeBuilder forClaim(String name, PersistentVolumeClaim claim, StorageClass storageClass) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .withFinalizers(ReplicatedVolume.PROVISIONER)
                .addToLabels(ReplicatedVolume.PROVISIONER, "true")
                .addToAnnotations(VolumeAnnotations.PROVISIONED_BY, ReplicatedVolume.PROVISIONER)
                .addToAnnotations(KeptVolumes.annotations(claim, storageClass))
                .endMetadata()
                .withNewSpec()
                .withAccessModes(claim.getSpec().getAccessModes())
                .withCapacity(claim.getSpec().getResources().getRequests())
                .withClaimRef(EventRecorder.reference(claim))
                .withStorageClassName(storageClass.getMetadata().getName())
                .withPersistentVolumeReclaimPolicy(storageClass.getReclaimPolicy())
                .withVolumeMode("Filesystem")
                .withLocal(new LocalVolumeSource(null, VolumePaths.data(name).toString()))
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey("kubernetes.io/os")
                .withOperator("In")
                .withValues("linux")
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .endSpec();
    }

    /** @param value null to remove the annotation */
    static PersistentVolume annotated(PersistentVolume volume, String key, @Nullable String value) {
        var metadata = new PersistentVolumeBuilder(volume).editMetadata();
        return (value == null ? metadata.removeFromAnnotations(key) : metadata.addToAnnotations(key, value))
                .endMetadata()
                .build();
    }

    static PersistentVolume withPolicy(PersistentVolume volume, String policy) {
        return new PersistentVolumeBuilder(volume)
                .editSpec()
                .withPersistentVolumeReclaimPolicy(policy)
                .endSpec()
                .build();
    }
}
