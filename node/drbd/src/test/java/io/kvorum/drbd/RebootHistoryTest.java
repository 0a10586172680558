package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebootHistoryTest {
    private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");

    @TempDir
    Path directory;

    @Test
    void aThirdRebootWithinADayIsRefusedAlsoIfTheClockWentBack() {
        at(NOON).record();
        assertThat(at(NOON).allowsReboot()).isTrue();
        at(NOON.plusSeconds(600)).record();

        assertThat(at(NOON.plusSeconds(1200)).allowsReboot()).isFalse();
        assertThat(at(Instant.EPOCH).allowsReboot()).isFalse();
        assertThat(at(NOON.plus(Duration.ofHours(25))).allowsReboot()).isTrue();
    }

    private RebootHistory at(Instant now) {
        return new RebootHistory(directory.resolve("reboots"), InstantSource.fixed(now));
    }
}
