package io.kvorum.kubelet.eviction;

import static io.kvorum.kubelet.volume.VolumeFixture.pod;
import static io.kvorum.kubelet.volume.VolumeFixture.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.volume.PodVolumes;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EphemeralStorageLimitsTest {
    private static final long MIB = 1L << 20;
    private static final Volume FIVE_MIB = emptyDir("", "5Mi");
    private static final NodePaths PATHS = NodePaths.under(Path.of("/data"));

    private final Map<Path, Long> used = new HashMap<>();
    private final EphemeralStorageLimits storage =
            new EphemeralStorageLimits(PATHS, directory -> used.getOrDefault(directory, 0L));

    private static Volume emptyDir(String medium, String sizeLimit) {
        return volume().withNewEmptyDir()
                .withMedium(medium)
                .withSizeLimit(new Quantity(sizeLimit))
                .endEmptyDir()
                .build();
    }

    private static Pod limited(Volume volume, String limit) {
        return pod(volume)
                .editSpec()
                .editFirstContainer()
                .withNewResources()
                .addToLimits("ephemeral-storage", new Quantity(limit))
                .endResources()
                .endContainer()
                .endSpec()
                .build();
    }

    private void volumeHolds(Pod pod, long bytes) {
        used.put(PodVolumes.place(PATHS, pod, pod.getSpec().getVolumes().getFirst()), bytes);
    }

    @Test
    void aVolumeAboveItsSizeLimitEvictsThePod() {
        Pod pod = pod(FIVE_MIB).build();
        volumeHolds(pod, 5 * MIB);
        assertThat(storage.excess(pod, Map.of())).isEmpty();

        volumeHolds(pod, 5 * MIB + 1);
        assertThat(storage.excess(pod, Map.of()))
                .contains(new EphemeralStorageLimits.Excess(
                        "emptydirfs.limit", "Usage of EmptyDir volume \"v\" exceeds the limit \"5Mi\". "));
    }

    @Test
    void podUsageMayNotExceedTheSumOfItsContainerLimits() {
        Pod pod = limited(volume().withNewEmptyDir().endEmptyDir().build(), "10Mi");
        volumeHolds(pod, 6 * MIB);

        assertThat(storage.excess(pod, Map.of("main", 4 * MIB))).isEmpty();
        assertThat(storage.excess(pod, Map.of("main", 5 * MIB)))
                .contains(new EphemeralStorageLimits.Excess(
                        "ephemeralpodfs.limit",
                        "Pod ephemeral local storage usage exceeds the total limit of containers 10Mi. "));
    }

    @Test
    void aContainersLogCountsTowardsItsLimit() {
        Pod pod = pod().editSpec()
                .editFirstContainer()
                .withNewResources()
                .addToLimits("ephemeral-storage", new Quantity("10Mi"))
                .endResources()
                .endContainer()
                .addNewContainer()
                .withName("large")
                .withNewResources()
                .addToLimits("ephemeral-storage", new Quantity("1Gi"))
                .endResources()
                .endContainer()
                .endSpec()
                .build();
        used.put(Path.of("/var/log/pods/shop_till_1234/main"), 11 * MIB);

        assertThat(storage.excess(pod, Map.of()))
                .contains(new EphemeralStorageLimits.Excess(
                        "ephemeralcontainerfs.limit",
                        "Container main exceeded its local ephemeral storage limit \"10Mi\". "));
    }

    @Test
    void onlyPodsWithLimitsAreMeasured() {
        assertThat(EphemeralStorageLimits.isLimited(pod(FIVE_MIB).build())).isTrue();
        assertThat(EphemeralStorageLimits.isLimited(limited(FIVE_MIB, "1Gi"))).isTrue();
        assertThat(EphemeralStorageLimits.isLimited(
                        pod(emptyDir("Memory", "5Mi")).build()))
                .isFalse();
    }
}
