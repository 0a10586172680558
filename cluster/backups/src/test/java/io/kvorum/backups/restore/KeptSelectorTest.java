package io.kvorum.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.restic.job.VolumeResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeptSelectorTest {
    private static final long BYTES = 1 << 20;
    private static final String CLAIM = "shop/db";

    private final List<String> notes = new ArrayList<>();
    private final KeptVolume real = deleted("h1", "pvc-real", 1);
    private Optional<LocalVolume> live = Optional.empty();

    private static KeptVolume deleted(String node, String volume, int day) {
        return entry(node, Origin.Kind.DELETED_VOLUME, volume, day, false);
    }

    private static KeptVolume entry(String node, Origin.Kind kind, String volume, int day, boolean isOutdated) {
        String object = """
                {"metadata": {"name": "%s", "creationTimestamp": "2027-01-0%dT00:00:00Z"}, "spec": {"nodeAffinity": {}}}""".formatted(volume, day);
        var origin =
                new Origin(kind, CLAIM, Map.of(Origin.VOLUME, object, Origin.OUTDATED, Boolean.toString(isOutdated)));
        return KeptVolume.of(
                node,
                !node.equals("agent"),
                new KeptItem("/storage/.replaced/" + volume, origin, Instant.EPOCH, 0, BYTES));
    }

    private static Optional<CopySelector.Copy> backupOf(KeptVolume volume, long bytes) {
        var saved = new SavedVolume(volume.source(), "", "", Instant.EPOCH, VolumeResult.of("", ""));
        return Optional.of(new CopySelector.Copy(
                new RestoreRequest.Source("peers", "nightly", "", Instant.EPOCH, "frozen", bytes), saved, List.of()));
    }

    private Optional<KeptVolume> select(Optional<CopySelector.Copy> backup, KeptVolume... entries) {
        return new KeptSelector(CLAIM, List.of(entries), live, notes::add).select(backup);
    }

    private void assertNeedsName(Optional<CopySelector.Copy> backup, KeptVolume... entries) {
        assertThatThrownBy(() -> select(backup, entries)).hasMessageContaining("name the data to restore");
    }

    @Test
    void keptDataIsPreferredToItsBackupAndNeedsNone() {
        live = Optional.of(deleted("h2", "pvc-new", 2).source());

        assertThat(select(backupOf(real, BYTES), real)).contains(real);
        assertThat(select(Optional.empty(), real)).contains(real);
    }

    @Test
    void ofSeveralDeletionsNoneIsSelectedAndTheFirstIsSuggested() {
        KeptVolume accidental = deleted("h2", "pvc-new", 2);

        assertThatThrownBy(() -> select(Optional.empty(), accidental, real)).hasMessageContaining(real.id());
        assertThat(notes).hasSize(2);
    }

    @Test
    void aBackupOfAnotherVolumeOrWithFarMoreDataNeedsAName() {
        assertNeedsName(backupOf(real, BYTES), deleted("h1", "pvc-new", 2));
        assertNeedsName(backupOf(deleted("h1", "pvc-new", 2), BYTES), real);
        assertNeedsName(backupOf(real, 4 * BYTES), real);
    }

    @Test
    void replacedDataIsRestoredOnlyByName() {
        KeptVolume replaced = entry("h1", Origin.Kind.REPLACED_VOLUME, "pvc-real", 1, false);

        assertThat(select(backupOf(real, BYTES), replaced)).isEmpty();
        assertNeedsName(Optional.empty(), replaced);
    }

    @Test
    void dataThatContinuesInTheLiveVolumeDoesNotDisplaceTheBackup() {
        live = Optional.of(real.source());

        assertThat(select(backupOf(real, BYTES), real)).isEmpty();
    }

    @Test
    void ofReplicatedCopiesTheCurrentOneIsSelected() {
        KeptVolume outdated = entry("h1", Origin.Kind.REPLICATED_COPY, "pvc-real", 1, true);
        KeptVolume current = entry("h2", Origin.Kind.REPLICATED_COPY, "pvc-real", 1, false);

        assertThat(select(Optional.empty(), outdated, current)).contains(current);
        assertThat(current.source().hasCopies()).isTrue();
        assertThat(select(backupOf(real, BYTES), outdated)).isEmpty();
    }

    @Test
    void theVolumeOfAFailedRestoreDoesNotHideItsSource() {
        KeptVolume source = entry("h1", Origin.Kind.REPLICATED_COPY, "pvc-real", 1, false);
        Origin later = entry("h1", Origin.Kind.REPLICATED_COPY, "pvc-real", 2, true)
                .item()
                .origin();
        KeptVolume abandoned = KeptVolume.of(
                "h1",
                true,
                new KeptItem("/storage/.replaced/later", later.with(Origin.UNFILLED, "true"), Instant.EPOCH, 0, BYTES));

        assertThat(select(Optional.empty(), source, abandoned)).contains(source);
        assertThat(select(backupOf(source, BYTES), source, abandoned)).contains(source);
        assertNeedsName(Optional.empty(), abandoned);
    }

    @Test
    void anAgentThatDidNotHaveTheVolumeDoesNotDisplaceTheBackup() {
        assertNeedsName(backupOf(real, BYTES), deleted("agent", "pvc-real", 1));
    }

    @Test
    void anAgentCannotDescribeAVolumeForOtherNodes() {
        var origin = new Origin(
                Origin.Kind.DELETED_VOLUME,
                CLAIM,
                Map.of(Origin.VOLUME, "{\"spec\": {\"hostPath\": {\"path\": \"/etc\"}}}"));
        var item = new KeptItem("/share/.replaced/db", origin, Instant.EPOCH, 0, BYTES);

        assertThat(KeptVolume.of("h1", true, item).source().volume().isShared()).isTrue();
        assertThat(KeptVolume.of("agent", false, item).source().volume().isShared())
                .isFalse();
        assertThat(KeptVolume.of("agent", false, item).source().volume().path()).startsWith("/share/kept.");
    }
}
