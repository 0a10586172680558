package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.repository.Misfit;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.Shortages;
import io.kvorum.backups.repository.SpaceShares;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DirectoryFiles;
import io.kvorum.backups.storage.DiskShare;
import io.kvorum.backups.storage.Location;
import io.kvorum.restic.RepositoryFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeasuredUploadsTest {
    private static final int PACK = 100_000;
    private static final SavedVolume VOLUME = Samples.frozen("a");

    @TempDir
    Path root;

    @Test
    void theRestOfAVolumeIsCountedButNotStored() throws IOException {
        var shortages = new Shortages(Map.of(), Set.of());
        RepositoryFiles files = uploads(shortages);

        write(files, "data/a", PACK);
        write(files, "data/b", PACK);
        write(files, "index/c", 10);

        assertThatThrownBy(() -> write(files, "snapshots/d", 10)).hasMessageContaining("shop/a needs at least 1 MiB");
        assertThat(files.list("data")).hasSize(1);
        assertThat(files.list("index")).isEmpty();
        assertThat(shortages.found()).containsExactly(new Shortages.Shortage("a", "h2", 2 * PACK + 20, 0, true));
    }

    @Test
    void measuringEndsBeyondTheWholeShare() throws IOException {
        RepositoryFiles files = uploads(new Shortages(Map.of(), Set.of()));

        assertThatThrownBy(() -> write(files, "data/a", 5 * PACK)).hasMessageContaining("too full");
    }

    @Test
    void aKnownMisfitWritesNothingButItsLock() throws IOException {
        RepositoryFiles files = uploads(new Shortages(misfit(2 * PACK), Set.of()));

        write(files, "locks/a", 10);
        write(files, "data/a", PACK);

        assertThat(files.list("locks")).hasSize(1);
        assertThat(files.list("data")).isEmpty();
    }

    @Test
    void aSkippedMisfitIsSavedOnlyOnceThereIsSpace() throws IOException {
        assertThatThrownBy(() -> uploads(new Shortages(misfit(2 * PACK), Set.of("a"))))
                .hasMessageContaining("too full");

        RepositoryFiles files = uploads(new Shortages(misfit(PACK), Set.of("a")));
        write(files, "data/a", PACK);

        assertThat(files.list("data")).hasSize(1);
    }

    private static Map<String, Misfit> misfit(long bytes) {
        return Map.of("a", new Misfit("h2", bytes, Samples.NOW));
    }

    private RepositoryFiles uploads(Shortages shortages) throws IOException {
        var files = new DirectoryFiles(root, List.of(), new BandwidthLimit(0));
        long spare = PACK * 3 / 2;
        var location = new Location("h2", files, "", spare, new DiskShare(2 * PACK, spare, spare), _ -> true);
        return SpaceShares.of(location, List.of(VOLUME)).limit(files, VOLUME, location, shortages);
    }

    private static void write(RepositoryFiles files, String name, int length) throws IOException {
        files.write(name + "0".repeat(63), length, new ByteArrayInputStream(new byte[length]));
    }
}
