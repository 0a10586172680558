package io.kvorum.kubelet.csi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiPaths.InPod;
import io.kvorum.kubelet.csi.VolumeStatistics.Usage;
import io.kvorum.kubelet.volume.FakeMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CsiVolumeStatisticsTest {
    private static final long STAGE = 1;
    private static final long STATISTICS = 2;
    private static final long CONDITION = 4;

    @TempDir
    Path directory;

    private final CsiDrivers drivers = new CsiDrivers();
    private CsiVolumeStatistics statistics;
    private Path target;

    @BeforeEach
    void aPodHasAVolume() throws IOException {
        NodePaths paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        CsiPaths directories = new CsiPaths(paths);
        InPod volume = new InPod("a", "pvc-1", false);
        target = Files.createDirectories(directories.target(volume));
        new VolumeRecord(FakeCsiDriver.NAME, "vol-1", "pvc-1", "h1", "", false).write(directories.of(volume));
        Files.createDirectories(directory.resolve("data/vol-1/orders"));
        statistics = new CsiVolumeStatistics(paths, drivers);
    }

    private FakeCsiDriver driver(Long... abilities) {
        Path socket = directory.resolve("csi.sock");
        drivers.add(FakeCsiDriver.NAME, socket);
        return new FakeCsiDriver(socket, directory.resolve("data"), new FakeMounts(), Set.of(abilities));
    }

    @Test
    void aDriverReportsVolumeUsageAndCondition() throws IOException {
        try (FakeCsiDriver driver = driver(STAGE, STATISTICS, CONDITION)) {
            assertThat(statistics.of(target))
                    .contains(new VolumeStatistics(
                            Optional.of(new Usage(102400, 1024, 101376)), Optional.of(new Usage(100, 1, 99))));
            assertThat(driver.last.get("NodeGetVolumeStats").text(2)).isEqualTo(target.toString());
            assertThat(statistics.troubles("a")).isEmpty();

            Files.writeString(directory.resolve("data/vol-1.trouble"), "two of three copies are lost");
            assertThat(statistics.troubles("a")).isEqualTo(Map.of("pvc-1", "two of three copies are lost"));
        }
    }

    @Test
    void aDriverIsNotCalledWithoutTheCapability() {
        try (FakeCsiDriver driver = driver(STAGE, CONDITION)) {
            assertThat(statistics.of(target)).isEmpty();
            assertThat(statistics.troubles("a")).isEmpty();
            assertThat(driver.calls).isEmpty();
        }
    }

    @Test
    void aVolumeHasNoStatisticsIfItsDriverFailsOrIsDown() {
        assertThat(statistics.of(target)).isEmpty();
        try (FakeCsiDriver driver = driver(STATISTICS, CONDITION)) {
            driver.rejections.put("NodeGetVolumeStats", Status.NOT_FOUND);
            assertThat(statistics.of(target)).isEmpty();
            assertThat(statistics.troubles("a")).isEmpty();
        }
        assertThat(statistics.of(target)).isEmpty();
    }

    @Test
    void aNonCsiDirectoryHasNoDriverStatistics() {
        try (FakeCsiDriver driver = driver(STAGE, STATISTICS)) {
            assertThat(statistics.of(directory)).isEmpty();
            assertThat(statistics.of(target.resolveSibling("other"))).isEmpty();
            assertThat(driver.calls).isEmpty();
        }
    }
}
