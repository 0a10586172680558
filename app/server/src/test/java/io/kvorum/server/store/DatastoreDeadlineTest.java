package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DatastoreDeadlineTest {
    private Duration now = Duration.ZERO;
    private final DatastoreDeadline deadline = new DatastoreDeadline("MySQL", () -> now.toNanos());

    @Test
    void timeSpentWaitingForALockDoesNotCountAsUnavailability() {
        now = Duration.ofMinutes(60);
        deadline.schemaLocked("locked");
        now = Duration.ofMinutes(64);
        deadline.unavailable("unreachable");

        now = Duration.ofMinutes(66);
        assertThatThrownBy(() -> deadline.unavailable("unreachable"))
                .hasMessageContaining("has not responded for 300 s");
    }

    @Test
    void lockThatOutlastsAMigrationStopsTheStartup() {
        now = Duration.ofMinutes(179);
        deadline.schemaLocked("locked");

        now = Duration.ofMinutes(181);
        assertThatThrownBy(() -> deadline.schemaLocked("locked")).hasMessageContaining("has been locked for 3 hours");
    }
}
