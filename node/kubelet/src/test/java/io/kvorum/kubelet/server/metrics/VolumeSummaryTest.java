package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.csi.VolumeStatistics;
import io.kvorum.kubelet.csi.VolumeStatistics.Usage;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VolumeSummaryTest {
    @Test
    void aVolumeIsReportedWithItsClaimAndKnownStatistics() {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("till")
                .endMetadata()
                .withNewSpec()
                .addNewVolume()
                .withName("data")
                .withNewPersistentVolumeClaim("orders", false)
                .endVolume()
                .addNewVolume()
                .withName("silent")
                .withNewPersistentVolumeClaim("nas", false)
                .endVolume()
                .addNewVolume()
                .withName("scratch")
                .withNewEmptyDir()
                .endEmptyDir()
                .endVolume()
                .endSpec()
                .build();
        VolumeStatistics full = new VolumeStatistics(Optional.of(new Usage(9, 4, 5)), Optional.empty());

        assertThat(VolumeSummary.of(pod, new TreeMap<>(Map.of(new ObjectKey("shop", "orders"), full)), Instant.EPOCH))
                .hasToString(
                        "[{\"time\":\"1970-01-01T00:00:00Z\",\"availableBytes\":5,\"capacityBytes\":9,"
                                + "\"usedBytes\":4,\"name\":\"data\",\"pvcRef\":{\"name\":\"orders\",\"namespace\":\"shop\"}}]");
    }
}
