package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.model.GoDuration;
import io.kvorum.model.Quantity;
import io.kvorum.replication.ReplicatedVolume;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The parameters of a StorageClass. A duration of zero turns its feature off. */
record ClassSettings(
        StorageClass storageClass,
        String volumeGroup,
        long resyncBytesPerSecond,
        Duration replaceAfter,
        Duration verifyEvery) {
    private static final SortedMap<String, String> DEFAULTS = new TreeMap<>(
            Map.of("volumeGroup", "", "resyncRate", "20Mi", "replaceAfter", "30m", "verifyEvery", "720h"));

    static StorageClass standardClass() {
        return new StorageClassBuilder()
                .withNewMetadata()
                .withName(ReplicatedVolume.CLASS)
                .endMetadata()
                .withProvisioner(ReplicatedVolume.PROVISIONER)
                .withReclaimPolicy("Delete")
                .withVolumeBindingMode("WaitForFirstConsumer")
                .withAllowVolumeExpansion(true)
                .build();
    }

    static Optional<ClassSettings> ifValid(StorageClass storageClass) {
        try {
            return Optional.of(of(storageClass));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException with a message for the claim's owner */
    static ClassSettings of(StorageClass storageClass) {
        Map<String, String> values = new TreeMap<>(DEFAULTS);
        values.putAll(storageClass.getParameters());
        values.remove(KeptVolumes.PARAMETER);
        if (values.size() > DEFAULTS.size() || !storageClass.getMountOptions().isEmpty()) {
            throw new IllegalArgumentException("the StorageClass supports no mountOptions, and only the parameters "
                    + String.join(", ", DEFAULTS.keySet()) + ", " + KeptVolumes.PARAMETER);
        }
        long rate =
                Quantity.parse(values.getOrDefault("resyncRate", "")).amount().longValue();
        if (rate < 1 << 18 || rate > 1L << 32) {
            throw new IllegalArgumentException("the StorageClass's resyncRate must be between 256Ki and 4Gi");
        }
        return new ClassSettings(
                storageClass,
                values.getOrDefault("volumeGroup", ""),
                rate,
                duration(values, "replaceAfter"),
                duration(values, "verifyEvery"));
    }

    private static Duration duration(Map<String, String> values, String name) {
        return GoDuration.read(values.getOrDefault(name, ""))
                .filter(time -> time.isZero() || time.toSeconds() >= 30)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the StorageClass's %s must be 0, or a duration of at least 30s".formatted(name)));
    }

    String name() {
        return storageClass.getMetadata().getName();
    }

    /** An existing volume stays in its kind of storage, even if its class has been replaced. */
    ClassSettings in(String group) {
        return new ClassSettings(storageClass, group, resyncBytesPerSecond, replaceAfter, verifyEvery);
    }
}
