package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.raft.DurationHistogram;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DurationHistogramTest {
    @Test
    void bucketsAreCumulative() {
        DurationHistogram durations = new DurationHistogram(Duration.ofMillis(1), 3);
        durations.note(Duration.ofMillis(1).toNanos());
        durations.note(Duration.ofMillis(3).toNanos());
        durations.note(Duration.ofMillis(100).toNanos());

        assertThat(durations.buckets())
                .containsExactly(
                        new DurationHistogram.Bucket(0.001, 1),
                        new DurationHistogram.Bucket(0.002, 1),
                        new DurationHistogram.Bucket(0.004, 2),
                        new DurationHistogram.Bucket(Double.POSITIVE_INFINITY, 3));
        assertThat(durations.totalSeconds()).isEqualTo(0.104);
    }
}
