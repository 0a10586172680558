package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static io.kvorum.backups.Samples.backup;
import static io.kvorum.backups.Samples.failed;
import static io.kvorum.backups.Samples.frozen;
import static io.kvorum.backups.Samples.inconsistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SitePlanTest {
    private static final List<BackupManifest> BACKUPS = List.of(
            backup(3, 30, frozen("a"), inconsistent("b"), frozen("c")),
            backup(2, 20, frozen("a"), frozen("b"), failed("c")));

    @Test
    void eachVolumeComesFromItsNewestConsistentCopy() {
        assertThat(plan(BACKUPS, "", Map.of()).requests())
                .extracting(request -> request.source().backup())
                .containsExactly("b3", "b2", "b3");
    }

    @Test
    void aNewerLiveCopyIsNamedAndCanBeSelected() {
        assertThat(plan(BACKUPS, "", Map.of()).notes())
                .singleElement()
                .asString()
                .contains("b3 has a newer copy of shop/b", "--allow-live");
        assertThat(SitePlan.of(
                                new BackupTarget("peers"),
                                BACKUPS,
                                new SitePlan.Order("", Map.of(), false, true, false, false))
                        .requests())
                .extracting(request -> request.source().backup())
                .containsOnly("b3");
    }

    @Test
    void withoutAPositionOnlyTheOriginalNodeKeepsItsData() {
        VolumeResult saved = frozen("a").result();
        assertThat(plan(BACKUPS, "", Map.of("h1", "h1"))
                        .requests()
                        .getFirst()
                        .forNode(saved)
                        .existing())
                .isEqualTo(NodeJob.Existing.KEEP);
        assertThat(plan(BACKUPS, "", Map.of("h1", "spare"))
                        .requests()
                        .getFirst()
                        .forNode(saved)
                        .existing())
                .isEqualTo(NodeJob.Existing.REPLACE);
    }

    @Test
    void aNamedBackupUsesNoLaterData() {
        assertThat(plan(BACKUPS, "b2", Map.of()).missing()).containsExactly("shop/c");
    }

    @Test
    void existingDataIsKeptByDefault() {
        assertThat(plan(BACKUPS, "", Map.of()).requests())
                .extracting(request -> request.options().existing())
                .containsOnly(NodeJob.Existing.KEEP);
    }

    @Test
    void aMisspelledNodeIsRejected() {
        assertThatThrownBy(() -> plan(BACKUPS, "", Map.of("hl", "new")))
                .hasMessageContaining("no volume on a node named hl");
    }

    @Test
    void aClusterInstalledAfterTheLossIsNotSelectedSilently() {
        var empty = new BackupManifest(1, "b4", "other", 4, NOW, 40, true, List.of(), null);

        assertThatThrownBy(() -> plan(List.of(empty, BACKUPS.getFirst()), "", Map.of()))
                .hasMessageContaining("several clusters");
    }

    private static SitePlan plan(List<BackupManifest> backups, String name, Map<String, String> nodes) {
        return SitePlan.of(
                new BackupTarget("peers"), backups, new SitePlan.Order(name, nodes, false, false, false, false));
    }
}
