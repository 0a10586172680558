package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cri.CriClient;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import io.kvorum.kubelet.volume.FakeMounts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeImageVolumesTest {
    @Test
    void aFailureToReleaseAnImageIsReported(@TempDir Path directory) {
        try (var cri = new CriClient(directory.resolve("none"))) {
            var pulls = new ImagePulls(
                    new ImagePulls.Sources(
                            new RegistryPulls(cri, _ -> List.of(), new PullRecords(directory, _ -> Optional.empty())),
                            new RegistryProbe(_ -> List.of()),
                            _ -> false,
                            SiteImages.NONE),
                    new FakeClusterObjects(),
                    new ImagePulls.Limits(Duration.ofSeconds(1), 2),
                    InstantSource.system());
            var images = new RuntimeImageVolumes(cri, pulls, (_, _, _) -> {}, new FakeMounts(), Duration.ZERO);

            assertThatThrownBy(() -> images.release("1234", "models"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("still holds the image of volume \"models\"");
        }
    }
}
