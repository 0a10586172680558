package io.kvorum.snapshot.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.files.Directories;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that selection and retention follow the data in a snapshot instead of the time of saving. */
class NewestDataTest {
    @TempDir
    private Path base;

    private Instant now = Instant.parse("2026-02-09T12:00:00Z");
    private int cluster = 1;
    private boolean isCompressed;

    private record Content(SnapshotContent objects, boolean isStale) implements SnapshotContent {
        @Override
        public void scan(EtcdBucket bucket, Visitor visitor) {
            objects.scan(bucket, visitor);
        }
    }

    @Test
    void highestRevisionIsSelectedEvenWithoutMetadata() throws IOException {
        SavedSnapshot current = save(9, false);
        save(3, true);

        assertThat(selected("nightly")).isEqualTo(current.name());
        Directories.delete(base.resolve(".metadata"));
        assertThat(selected("2026-02-09")).isEqualTo(current.name());
    }

    @Test
    void staleSnapshotIsSelectedIfItHasTheNewestData() {
        save(3, false);
        SavedSnapshot stale = save(9, true);

        assertThat(selected("nightly")).isEqualTo(stale.name());
    }

    @Test
    void anotherClusterIsNeitherComparedByRevisionNorPruned() {
        save(9, false);
        cluster = 2;
        SavedSnapshot first = save(3, false);
        assertThat(selected("nightly")).isEqualTo(first.name());

        save(20, false);
        assertThat(prune(1)).containsExactly(first);
    }

    @Test
    void staleAndEmptySnapshotsDisplaceOnlyTheirLike() {
        SavedSnapshot good = save(3, false);
        List<SavedSnapshot> others = List.of(save(4, true), save(4, true), save(0, false), save(0, false));
        assertThat(prune(1)).containsExactly(others.get(0), others.get(2));

        save(5, false);
        assertThat(prune(1)).containsExactly(good, others.get(1), others.get(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damagedSnapshotIsNotGoodAndDisplacesNothing(boolean isZip) throws IOException {
        isCompressed = isZip;
        assertThat(catalogue().newestGood()).isEmpty();
        SavedSnapshot good = save(3, false);
        Path damaged = save(4, false).file();
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[bytes.length / 2] ^= 1;
        Files.write(damaged, bytes);
        save(0, false);

        assertThat(catalogue().newestGood()).contains(good);
        assertThat(prune(1)).isEmpty();
    }

    private SnapshotName selected(String text) {
        var match = SnapshotMatch.of(text, catalogue().list(), ZoneOffset.UTC, SnapshotCatalogue::dataOf);
        return ((SnapshotMatch.Found<SavedSnapshot>) match).snapshot().name();
    }

    private List<SavedSnapshot> prune(int keep) {
        return catalogue().prune(new Retention("nightly", "h1", keep));
    }

    private SavedSnapshot save(int writes, boolean isStale) {
        var objects = new Objects();
        for (int i = 0; i < writes; i++) {
            objects.put("/registry/namespaces/kube-system", "00000000-0000-0000-0000-%012d".formatted(cluster));
        }
        now = now.plusSeconds(1);
        return catalogue()
                .save(
                        new SaveOptions("nightly", "h1", isCompressed, ""),
                        new Content(objects, isStale),
                        now,
                        (_, _) -> {});
    }

    private SnapshotCatalogue catalogue() {
        return new SnapshotCatalogue(base.resolve("snapshots"));
    }
}
