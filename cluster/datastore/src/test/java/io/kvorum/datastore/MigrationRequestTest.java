package io.kvorum.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationRequestTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final long MIB = 1L << 20;

    @TempDir
    private Path directory;

    @Test
    void requestAllowsOneAttemptAndAFailureDelaysTheNext() {
        var first = new MigrationRequest(directory);
        first.order();
        assertThat(new MigrationRequest(directory).isOrdered()).isTrue();
        first.begin(NOW);
        first.failed(NOW);

        var next = new MigrationRequest(directory);
        assertThat(next.isOrdered()).isFalse();
        assertThat(next.obstacle(NOW.plusSeconds(1), 1000 * MIB, MIB))
                .get()
                .asString()
                .contains("failed");
        assertThat(next.obstacle(NOW.plus(MigrationRequest.PAUSE), 1000 * MIB, MIB))
                .isEmpty();
    }

    @Test
    void attemptInterruptedByAPowerLossIsRepeatedOnce() {
        var first = new MigrationRequest(directory);
        first.order();
        first.begin(NOW);

        var second = new MigrationRequest(directory);
        assertThat(second.isOrdered()).isTrue();
        second.begin(NOW);

        var third = new MigrationRequest(directory);
        assertThat(third.isOrdered()).isFalse();
        assertThat(third.obstacle(NOW.plusSeconds(1), 1000 * MIB, MIB)).isPresent();
        assertThat(third.obstacle(NOW.plus(MigrationRequest.PAUSE), 1000 * MIB, MIB))
                .isEmpty();
    }

    @Test
    void insufficientDiskSpacePreventsTheMigration() {
        var changeOver = new MigrationRequest(directory);

        assertThat(changeOver.obstacle(NOW, 1000 * MIB, 600 * MIB))
                .get()
                .asString()
                .contains("not enough free disk space");
        assertThat(changeOver.obstacle(NOW, 1000 * MIB, 400 * MIB)).isEmpty();
    }
}
