package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SweepPaceTest {
    private final SweepPace pace = new SweepPace();

    private int recordsBehindSteps(Duration each) {
        for (int i = 0; i < 20; i++) {
            pace.adapt(each, false);
        }
        return pace.records();
    }

    @Test
    void stepsGrowWhileFastAndShrinkWhenTheyWouldDelayWrites() {
        assertThat(recordsBehindSteps(Duration.ofNanos(100_000))).isEqualTo(SweepPace.MAX_RECORDS);
        assertThat(recordsBehindSteps(Duration.ofMillis(5))).isEqualTo(SweepPace.FEWEST_RECORDS);
    }

    @Test
    void pauseIsLongerThanTheStep() {
        pace.adapt(Duration.ofMillis(1), false);

        assertThat(pace.rest()).isEqualTo(Duration.ofMillis(4));
    }

    @Test
    void compactionCleanupIsFasterWhileACallerWaitsForIt() {
        pace.adapt(Duration.ofMillis(1), true);

        assertThat(pace.rest()).isEqualTo(Duration.ofMillis(1));
    }

    @Test
    void stepDelayedByTheDiskDoesNotCauseAPauseOfMinutes() {
        pace.adapt(Duration.ofSeconds(30), false);

        assertThat(pace.rest()).isEqualTo(SweepPace.LONGEST_REST);
    }
}
