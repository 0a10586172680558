package io.kvorum.backups.repository;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceRecoveryTest {
    /** The rejected upload has 5 bytes, and each of 7 backups has 10. */
    @ParameterizedTest
    @CsvSource({"-1, 0", "5, 0", "6, 1", "35, 3", "36, 4", "75, 7", "76, 0"})
    void backupsGiveWayOnlyIfThatMakesRoom(long missingBytes, int deleted) throws Exception {
        assertThat(SpaceRecovery.fewest(missingBytes, 7, count -> 5 + 10L * count))
                .isEqualTo(deleted);
    }

    @ParameterizedTest
    @CsvSource({
        "total prune:           4 blobs / 3.500 MiB, 3670016",
        "total prune:           1 blobs / 12 B, 12",
        "to delete:             4 blobs / 3.500 MiB, 0"
    })
    void theTotalOfAPruneIsRead(String line, long bytes) {
        assertThat(SpaceRecovery.totalIn(line)).isEqualTo(bytes);
    }
}
