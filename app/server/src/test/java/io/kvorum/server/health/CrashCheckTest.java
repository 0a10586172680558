package io.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.NodeProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashCheckTest {
    @TempDir
    private Path run;

    private Duration now = Duration.ZERO;

    private CrashCheck startAfter(int seconds) {
        now = now.plusSeconds(seconds);
        return new CrashCheck(run.resolve("starts"), () -> now.toNanos());
    }

    @Test
    void theThirdCrashInARowIsReportedUntilTheProcessIsStable() {
        startAfter(0);
        startAfter(30);
        assertThat(startAfter(30).problems()).isEmpty();

        CrashCheck check = startAfter(30);

        assertThat(check.problems())
                .map(NodeProblem::detail)
                .singleElement()
                .asString()
                .contains("3 times");
        now = now.plusMinutes(2);
        assertThat(check.problems()).isEmpty();
    }

    @Test
    void cleanStopsAndRareCrashesAreNotReported() {
        for (int i = 0; i < 5; i++) {
            try (CrashCheck check = startAfter(10)) {
                assertThat(check.problems()).isEmpty();
            }
        }
        for (int i = 0; i < 5; i++) {
            assertThat(startAfter(300).problems()).isEmpty();
        }
    }

    @Test
    void aDamagedFileCountsAsAFirstStart() throws IOException {
        Files.writeString(run.resolve("starts"), "7 x");

        assertThat(startAfter(1).problems()).isEmpty();
    }
}
