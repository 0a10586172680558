package io.kvorum.controllers.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.controllers.OptionalFields;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The binder's rules for choosing a claim's volume. Pure functions. */
final class VolumeSelection {
    private VolumeSelection() {}

    /** Chooses as the scheduler does for a claim that waits for its first consumer. */
    static Optional<PersistentVolume> smallest(PersistentVolumeClaim claim, Stream<PersistentVolume> volumes) {
        return VolumeMatch.best(claim, volumes.filter(volume -> hasAttributesClass(volume, claim)));
    }

    /**
     * Chooses the volume with the fewest access modes, so that volumes with more modes remain for the claims that need them. Size
     * decides between volumes with equally few modes.
     */
    static Optional<PersistentVolume> withFewestModes(PersistentVolumeClaim claim, Stream<PersistentVolume> volumes) {
        return volumes
                .collect(Collectors.groupingBy(
                        volume -> volume.getSpec().getAccessModes().size(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(group -> smallest(claim, group.stream()).stream())
                .findFirst();
    }

    /** Returns upstream's message for why a claim cannot have the free volume that it names. */
    static Optional<String> mismatch(PersistentVolume volume, PersistentVolumeClaim claim) {
        return VolumeMatch.mismatch(volume, claim)
                .or(() -> hasAttributesClass(volume, claim)
                        ? Optional.empty()
                        : Optional.of("volumeAttributesClassName does not match"));
    }

    /** Checks a volume that is reserved for the claim. Its StorageClass and labels do not matter. */
    static boolean fits(PersistentVolume volume, PersistentVolumeClaim claim) {
        Quantity size = OptionalFields.or(volume.getSpec().getCapacity()).get("storage");
        return size != null
                && Quantity.getAmountInBytes(size).compareTo(VolumeMatch.requested(claim)) >= 0
                && VolumeMatch.isBlockDevice(volume)
                        == "Block".equals(claim.getSpec().getVolumeMode())
                && volume.getSpec().getAccessModes().containsAll(claim.getSpec().getAccessModes())
                && hasAttributesClass(volume, claim);
    }

    private static boolean hasAttributesClass(PersistentVolume volume, PersistentVolumeClaim claim) {
        return OptionalFields.or(volume.getSpec().getVolumeAttributesClassName(), "")
                .equals(OptionalFields.or(claim.getSpec().getVolumeAttributesClassName(), ""));
    }
}
