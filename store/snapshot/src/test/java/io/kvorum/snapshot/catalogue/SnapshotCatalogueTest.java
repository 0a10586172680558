package io.kvorum.snapshot.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.snapshot.SnapshotContent;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCatalogueTest {
    private static final Instant NOON = Instant.parse("2026-02-09T12:00:00Z");
    private static final SaveProgress NOBODY = (step, done) -> {};

    @TempDir
    private Path base;

    private Path directory;
    private SnapshotCatalogue catalogue;

    @BeforeEach
    void openCatalogue() {
        directory = base.resolve("snapshots");
        catalogue = new SnapshotCatalogue(directory);
    }

    @Test
    void savedSnapshotHasAK3sStyleNameAndIsReadableOnlyByItsOwner() throws Exception {
        SavedSnapshot saved = save("etcd-snapshot", NOON, false);

        assertThat(saved.name().text()).isEqualTo("etcd-snapshot-h1-" + NOON.getEpochSecond());
        assertThat(saved.createdAt()).isEqualTo(NOON);
        assertThat(saved.location())
                .isEqualTo("file://" + directory.resolve(saved.name().text()));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(saved.file())))
                .isEqualTo("rw-------");
        assertThat(catalogue.list()).containsExactly(saved);
        assertThat(filesIn(directory)).containsExactly(saved.name().text());
    }

    @Test
    void metadataIsStoredNextToTheSnapshotAndCountsLiveObjects() {
        SavedSnapshot saved = save("etcd-snapshot", NOON, false);

        assertThat(saved.particulars()).hasValueSatisfying(known -> {
            assertThat(known.objects()).isEqualTo(Map.of("nodes", 1L, "pods", 2L, "widgets.example.com", 1L));
            assertThat(known.revision()).isEqualTo(11);
            assertThat(known.tokenHash()).isEqualTo("abc");
        });
        assertThat(base.resolve(".metadata").resolve(saved.name().text())).exists();
        Inspection seen = SnapshotCatalogue.inspect(saved.file());
        assertThat(seen.nodes()).containsExactly("h1");
        assertThat(seen.objectCount()).isEqualTo(4);
        assertThat(seen.otherKeys()).isEqualTo(1);
    }

    @Test
    void twoSnapshotsInTheSameSecondAreBothKept() {
        save("on-demand", NOON, false);
        save("on-demand", NOON, false);

        assertThat(catalogue.list()).hasSize(2);
    }

    @Test
    void compressedSnapshotHasTheSameContent() {
        SavedSnapshot plain = save("etcd-snapshot", NOON, false);
        SavedSnapshot zip = save("etcd-snapshot", NOON, true);

        assertThat(zip.name().text()).endsWith(".zip");
        assertThat(zip.sizeBytes()).isLessThan(plain.sizeBytes());
        assertThat(SnapshotCatalogue.inspect(zip.file())).isEqualTo(SnapshotCatalogue.inspect(plain.file()));
        assertThat(filesIn(directory)).hasSize(2);
    }

    @Test
    void failureWhileWritingContentLeavesNoFiles() {
        SnapshotContent broken = (bucket, visitor) -> {
            throw new IllegalStateException("broken");
        };
        var order = new SaveOptions("etcd-snapshot", "h1", false, "");

        assertThatThrownBy(() -> catalogue.save(order, broken, NOON, NOBODY)).hasMessage("broken");
        assertThat(filesIn(directory)).isEmpty();
        assertThat(catalogue.list()).isEmpty();
    }

    @Test
    void concurrentSaveIsRejected() throws Exception {
        var order = new SaveOptions("etcd-snapshot", "h1", false, "");
        var rejected = new AtomicReference<Throwable>();
        SaveProgress meanwhile = (step, done) -> {
            var second = Thread.ofPlatform().start(() -> {
                try {
                    catalogue.save(order, content(), NOON, NOBODY);
                } catch (SaveInProgress e) {
                    rejected.set(e);
                }
            });
            try {
                second.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };

        catalogue.save(order, content(), NOON, meanwhile);

        assertThat(rejected.get()).isInstanceOf(SaveInProgress.class);
        assertThat(catalogue.list()).hasSize(1);
    }

    @Test
    void filesOfAKilledProcessAreHiddenAndDeletedByTheNextSave() throws Exception {
        save("etcd-snapshot", NOON, false);
        Files.writeString(directory.resolve("etcd-snapshot-h1-1.db.part"), "half");
        Files.writeString(base.resolve(".metadata/etcd-snapshot-h1-1"), "{}");

        assertThat(catalogue.list()).hasSize(1);
        save("etcd-snapshot", NOON.plusSeconds(1), false);

        assertThat(filesIn(directory)).hasSize(2);
        assertThat(filesIn(base.resolve(".metadata"))).hasSize(2);
    }

    @Test
    void pruningKeepsTheNewestSnapshotsAndAffectsOnlyTheGivenPrefix() {
        for (int i = 0; i < 4; i++) {
            save("etcd-snapshot", NOON.plusSeconds(i), false);
            save("on-demand", NOON.plusSeconds(i), false);
        }

        List<SavedSnapshot> deleted = catalogue.prune(new Retention("etcd-snapshot", "h1", 2));

        assertThat(deleted).extracting(SavedSnapshot::createdAt).containsExactly(NOON, NOON.plusSeconds(1));
        assertThat(catalogue.list()).hasSize(6);
        assertThat(filesIn(base.resolve(".metadata"))).hasSize(6);
        assertThat(catalogue.prune(new Retention("etcd-snapshot", "h1", 2))).isEmpty();
    }

    @Test
    void newestSnapshotsAreKeptAfterTheClockWentBack() {
        var retention = new Retention("etcd-snapshot", "h1", 2);
        Instant wrong = NOON.minus(Duration.ofDays(365));
        for (Instant at : List.of(NOON, NOON.plusSeconds(1), wrong, wrong.plusSeconds(1))) {
            catalogue.prune(retention.after(save("etcd-snapshot", at, false).name()));
        }

        assertThat(catalogue.list()).extracting(SavedSnapshot::createdAt).containsExactly(wrong, wrong.plusSeconds(1));
    }

    @Test
    void filesOfOtherNamesAndNodesAreLeftAlone() throws IOException {
        save("before-upgrade", NOON, false);
        catalogue.save(new SaveOptions("before", "h2", false, ""), content(), NOON, NOBODY);
        Path unfinished = Files.createFile(directory.resolve("before-h2-1.db.part"));

        save("before", NOON, false);

        assertThat(catalogue.prune(new Retention("before", "h1", 0))).hasSize(1);
        assertThat(catalogue.list()).hasSize(2);
        assertThat(unfinished).exists();
    }

    @Test
    void deletingAMissingSnapshotIsReported() {
        SavedSnapshot saved = save("etcd-snapshot", NOON, false);

        assertThat(catalogue.delete(saved.name(), new Grounds.Command("delete")))
                .isTrue();
        assertThat(catalogue.delete(saved.name(), new Grounds.Command("delete")))
                .isFalse();
    }

    @Test
    void damagedSnapshotIsRejectedWithTheLocationOfTheDamage() throws Exception {
        SavedSnapshot saved = save("etcd-snapshot", NOON, false);
        byte[] bytes = Files.readAllBytes(saved.file());
        bytes[5000] ^= 1;
        Files.write(saved.file(), bytes);

        assertThatThrownBy(() -> SnapshotCatalogue.inspect(saved.file()))
                .isInstanceOf(SnapshotDamaged.class)
                .hasMessageContaining("bytes 0 to " + bytes.length);
    }

    @Test
    void fileWithoutMetadataIsAlsoListed() throws Exception {
        SavedSnapshot saved = save("etcd-snapshot", NOON, false);
        Files.copy(saved.file(), directory.resolve("from-elsewhere-1770638400"));
        Files.writeString(base.resolve(".metadata/from-elsewhere-1770638400"), "no JSON");

        assertThat(catalogue.list())
                .hasSize(2)
                .allMatch(each -> each.createdAt().equals(NOON));
    }

    @Test
    void partialNameOrDateSelectsTheNewestMatch() {
        SavedSnapshot early = save("etcd-snapshot", NOON.minusSeconds(3600), false);
        SavedSnapshot late = save("etcd-snapshot", NOON, false);
        save("etcd-snapshot", NOON.plusSeconds(86_400), false);
        List<SavedSnapshot> all = catalogue.list();

        assertThat(SnapshotMatch.of(early.name().text(), all, ZoneOffset.UTC))
                .isEqualTo(new SnapshotMatch.Found<>(early, true));
        assertThat(SnapshotMatch.of("etcd-snapshot-2026-02-09", all, ZoneOffset.UTC))
                .isEqualTo(new SnapshotMatch.Found<>(late, false));
        assertThat(SnapshotMatch.of("2026-02-09", all, ZoneOffset.UTC))
                .isEqualTo(new SnapshotMatch.Found<>(late, false));
        assertThat(SnapshotMatch.of("etcd-snapshot-h1", all, ZoneOffset.UTC))
                .isEqualTo(new SnapshotMatch.Found<>(all.getLast(), false));
        assertThat(SnapshotMatch.of("etcd-snapshot-2026-02-11", all, ZoneOffset.UTC))
                .isEqualTo(new SnapshotMatch.Missing<>(all.reversed()));
    }

    @Test
    void nameCannotEscapeTheDirectory() {
        assertThatThrownBy(() -> new SnapshotName("../token")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new SnapshotName(".metadata")).isInstanceOf(IllegalArgumentException.class);
    }

    private SavedSnapshot save(String prefix, Instant at, boolean isCompressed) {
        return catalogue.save(new SaveOptions(prefix, "h1", isCompressed, "abc"), content(), at, NOBODY);
    }

    private static SnapshotContent content() {
        return new Objects()
                .put("/registry/minions/h1")
                .put("/bootstrap/0123456789ab")
                .put("/registry/masterleases/10.0.0.1")
                .delete("/registry/masterleases/10.0.0.1")
                .put("/registry/pods/default/a")
                .put("/registry/pods/default/b")
                .put("/registry/pods/default/c")
                .delete("/registry/pods/default/b")
                .put("/registry/pods/default/a")
                .put("/registry/example.com/widgets/default/w");
    }

    private static List<String> filesIn(Path directory) {
        try (Stream<Path> found = Files.list(directory)) {
            return found.map(each -> each.getFileName().toString()).sorted().toList();
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void partialFileOfAnotherNodeIsDeletedAfterADay() throws IOException {
        Path part = Files.writeString(
                Files.createDirectories(directory).resolve("etcd-snapshot-renamed-1.db.part"), "half");
        Files.setLastModifiedTime(part, FileTime.from(NOON));

        save("etcd-snapshot", NOON.plusSeconds(3600), false);
        assertThat(part).exists();

        save("etcd-snapshot", NOON.plusSeconds(25 * 3600), false);
        assertThat(part).doesNotExist();
    }
}
