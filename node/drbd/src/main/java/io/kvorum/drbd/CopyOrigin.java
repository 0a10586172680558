package io.kvorum.drbd;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.kvorum.client.Json;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.replication.ReplicatedVolume;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes the kept data of a copy. Immutable.
 *
 * @param description see {@link io.kvorum.replication.Arbiter.Response#description}
 */
record CopyOrigin(String volume, @Nullable String description) {
    /** Returns {@code NAMESPACE/NAME}, or the volume's name if it has no claim. */
    String claim() {
        return object().map(object -> object.getSpec().getClaimRef())
                .map(claim -> claim.getNamespace() + "/" + claim.getName().replace(ReplicatedVolume.MIGRATING, ""))
                .orElse(volume);
    }

    /** Returns true if the volume's owner has asked that it is erased when it is deleted. */
    boolean isNeverKept() {
        return object().filter(object -> !KeptVolumes.isKept(object, Optional.empty()))
                .isPresent();
    }

    /** @param isComplete true for the copy of a deleted volume that has all its writes */
    Origin ofCopy(boolean isComplete) {
        Map<String, String> details = new TreeMap<>(Map.of(Origin.IMAGE, BackingStorage.DATA));
        object().ifPresent(object -> {
            details.put(Origin.VOLUME, KeptVolumes.describe(object));
            VolumeAnnotations.of(object, KeptVolumes.CLAIM_LABELS)
                    .ifPresent(json -> details.put(Origin.CLAIM_LABELS, json));
            VolumeAnnotations.of(object, KeptVolumes.CLAIM_ANNOTATIONS)
                    .ifPresent(json -> details.put(Origin.CLAIM_ANNOTATIONS, json));
        });
        if (!isComplete) {
            details.put(Origin.OUTDATED, "true");
        }
        return new Origin(Origin.Kind.REPLICATED_COPY, claim(), details);
    }

    /** Describes the copy of a volume whose restore or migration has not completed. */
    Origin ofUnfilledCopy() {
        return ofCopy(false).with(Origin.UNFILLED, "true");
    }

    Origin ofBlocks() {
        return Origin.of(Origin.Kind.OVERWRITTEN_BLOCKS, claim());
    }

    private Optional<PersistentVolume> object() {
        return Optional.ofNullable(description).map(text -> Json.read(text, PersistentVolume.class));
    }
}
