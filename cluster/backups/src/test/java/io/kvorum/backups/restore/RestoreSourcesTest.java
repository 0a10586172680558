package io.kvorum.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.storage.BackupTarget;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreSourcesTest {
    private final List<String> progress = new ArrayList<>();
    private final RestoreSources sources = new RestoreSources(progress::add);

    @Test
    void aFullDiskIsNotReportedAsAMissingBackup() {
        sources.skip(
                new BackupTarget("peers"),
                new UncheckedIOException(new FileSystemException("/backup/tmp", null, "No space left on device")));

        assertThat(progress).containsExactly("skipping peers: /backup/tmp: No space left on device");
        assertThat(sources.missing("old/db", ""))
                .isEqualTo("failed to read a backup target that may have the data of old/db; free some space on the"
                        + " full disk, and run the command again (peers: /backup/tmp: No space left on device)");
    }

    @Test
    void theRestoreOfANodeNamesTheCauseToo() {
        sources.skip(new BackupTarget("peers"), new AccessDeniedException("/backup"));

        assertThatThrownBy(sources::requireAny)
                .hasMessage("no backup target is available; make the target available, and run the command again"
                        + " (peers: access denied error: /backup)");
    }

    @Test
    void aBackupIsMissingIfAllTargetsWereRead() {
        assertThat(sources.missing("old/db", "b1")).startsWith("no reachable backup named b1 has data of old/db");
    }
}
