package io.kvorum.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeSnapshotTest {
    @TempDir
    Path directory;

    private record Content(Path scratch, long sizeBytes) implements PointInTimeContent {
        @Override
        public void scan(EtcdBucket bucket, Visitor visitor) {
            new FakeSnapshotContent(Map.of("/registry/configmaps/default/a", "{}")).scan(bucket, visitor);
        }

        @Override
        public void close() {}
    }

    private List<String> savedAfter(boolean isEnabled, long sizeBytes, long second) throws InterruptedException {
        Path snapshots = directory.resolve("snapshots");
        var settings = new SnapshotSettings(
                isEnabled,
                "etcd-snapshot",
                "0 * * * *",
                5,
                snapshots,
                true,
                false,
                false,
                S3Options.of(Map.of()),
                directory,
                Duration.ZERO);
        UpgradeSnapshot.save(
                settings, "h1", "token", () -> new Content(directory, sizeBytes), Instant.ofEpochSecond(second));
        return new SnapshotCatalogue(snapshots)
                .list().stream().map(saved -> saved.name().text()).toList();
    }

    @Test
    void lastTwoUpgradeSnapshotsAreKept() throws InterruptedException {
        savedAfter(true, 100, 1_800_000_001);
        savedAfter(true, 100, 1_800_000_002);

        assertThat(savedAfter(true, 100, 1_800_000_003))
                .containsExactly("pre-upgrade-h1-1800000002", "pre-upgrade-h1-1800000003");
    }

    @Test
    void noUpgradeSnapshotIsSavedWhenSnapshotsAreDisabled() throws InterruptedException {
        assertThat(savedAfter(false, 100, 1_800_000_001)).isEmpty();
    }

    @Test
    void lackOfSpaceDoesNotFailTheStart() throws InterruptedException {
        assertThat(savedAfter(true, 1L << 60, 1_800_000_001)).isEmpty();
    }
}
