package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimerGridTest {
    @Test
    void aPauseOfWholeSecondsEndsOnTheNearestSecondOfTheGrid() {
        var random = new Random(58);
        for (int i = 0; i < 1000; i++) {
            long elapsedNanos = random.nextLong(Duration.ofDays(400).toNanos());
            Duration pause = Duration.ofSeconds(random.nextInt(1, 100));

            Duration aligned = TimerGrid.align(pause, elapsedNanos);

            assertThat((elapsedNanos + aligned.toNanos()) % 1_000_000_000).isZero();
            assertThat(aligned).isCloseTo(pause, Duration.ofMillis(500));
        }
    }

    @Test
    void otherPausesAreUnchanged() {
        for (long millis : new long[] {-1000, 0, 200, 1500}) {
            assertThat(TimerGrid.align(Duration.ofMillis(millis), 123_456_789)).hasMillis(millis);
        }
    }
}
