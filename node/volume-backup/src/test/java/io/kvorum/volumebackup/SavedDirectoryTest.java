package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedDirectoryTest {
    @Test
    void aCopyHasNoDataIfItsDirectoryHasVanished(@TempDir Path root) throws IOException {
        Path volume = Files.createDirectory(root.resolve("a"));
        SavedDirectory directory = SavedDirectory.of(volume);
        var live = new VolumeResult("a", "b".repeat(64), VolumeResult.LIVE, 0, 0, "mount failed", null, "");
        VolumeResult vanished = VolumeResult.of("a", "its directory was deleted or replaced during the backup");

        Files.writeString(volume.resolve("file"), "new");
        assertThat(directory.confirmed(live)).isEqualTo(live);

        Files.move(volume, root.resolve("kept"));
        assertThat(directory.confirmed(live)).isEqualTo(vanished);

        Files.createDirectory(volume);
        assertThat(directory.confirmed(live)).isEqualTo(vanished);
    }
}
