package io.kvorum.backups.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupPrunerTest {
    @Test
    void aRewrittenBackupIsNotReportedAsDeleted() {
        BackupManifest original = backup(1);

        assertThat(BackupPruner.progressLine(original, List.of(backup(2), original.without("shop/a"))))
                .isEmpty();
        assertThat(BackupPruner.progressLine(original, List.of(backup(2)))).contains("deleting b1");
    }

    private static BackupManifest backup(int sequence) {
        return new BackupManifest(
                BackupManifest.FORMAT, "b" + sequence, "cluster", sequence, Instant.EPOCH, 0, true, List.of(), null);
    }
}
