package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.meter.VolumeMeters.Totals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeMetersTest {
    private VolumeFixture node;

    @BeforeEach
    void aNode(@TempDir Path directory) {
        node = new VolumeFixture(directory);
    }

    @Test
    void aVolumeIsCountedFromItsMountToItsUnmount() throws IOException {
        Pod pod = VolumeFixture.pod(
                        VolumeFixture.volume().withNewEmptyDir().endEmptyDir().build())
                .build();
        node.begin(pod);
        assertThat(node.meters.totals()).isEqualTo(Map.of("kubernetes.io/empty-dir", new Totals(1, 1)));

        node.volumes.tearDown(pod.getMetadata().getUid());
        node.volumes.tearDown(pod.getMetadata().getUid());

        assertThat(node.meters.totals()).isEmpty();
        assertThat(operations()).containsExactly("volume_mount success 1", "volume_unmount success 1");
    }

    @Test
    void aVolumeThatFailsToMountIsDesiredButNotMounted() throws IOException {
        Pod pod = VolumeFixture.pod(VolumeFixture.volume()
                        .withNewSecret()
                        .withSecretName("missing")
                        .endSecret()
                        .build())
                .build();
        assertThatThrownBy(() -> node.begin(pod)).isInstanceOf(SetupFailed.class);
        assertThat(node.meters.totals()).isEqualTo(Map.of("kubernetes.io/secret", new Totals(1, 0)));

        node.volumes.tearDown(pod.getMetadata().getUid());

        assertThat(node.meters.totals()).isEmpty();
        assertThat(operations()).containsExactly("volume_mount fail-unknown 1");
    }

    private List<String> operations() {
        return node.meters.operations().series().stream()
                .map(series -> series.labels().get("operation_name") + " "
                        + series.labels().get("status") + " " + series.count())
                .toList();
    }
}
