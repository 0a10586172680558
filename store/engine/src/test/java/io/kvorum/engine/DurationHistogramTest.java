package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.kvorum.raft.DurationHistogram;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DurationHistogramTest {
    @Test
    void eachBucketIsTwiceAsWideAsThePreviousOne() {
        DurationHistogram durations = new DurationHistogram(Duration.ofMillis(1), 3);
        durations.note(Duration.ofMillis(1).toNanos());
        durations.note(Duration.ofMillis(3).toNanos());
        durations.note(Duration.ofMillis(100).toNanos());

        assertThat(durations.snapshot().bounds()).containsExactly(0.001, 0.002, 0.004, Double.POSITIVE_INFINITY);
        assertThat(durations.snapshot().counts()).containsExactly(1L, 0L, 1L, 1L);
        assertThat(durations.snapshot().sum()).isCloseTo(0.104, within(1e-12));
    }
}
