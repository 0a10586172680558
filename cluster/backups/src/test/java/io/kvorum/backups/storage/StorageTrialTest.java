package io.kvorum.backups.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageTrialTest {
    @TempDir
    private Path directory;

    private final StorageTrial trial = new StorageTrial();

    @Test
    void aWorkingDirectoryPassesAndKeepsNoFile() throws IOException {
        trial.in("h1", files());

        assertThat(directory.resolve("doctor")).doesNotExist();
    }

    @Test
    void anIgnoredDeletionFails() {
        var appendOnly = new Subtree(files(), "") {
            @Override
            public void delete(String name) {}
        };

        assertThatThrownBy(() -> trial.in("h1", appendOnly)).hasMessage("the file still exists");
        assertThat(trial.step()).isEqualTo("deleting on h1");
    }

    private RepositoryFiles files() {
        return new DirectoryFiles(directory, List.of(), new BandwidthLimit(0));
    }
}
