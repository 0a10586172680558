package io.kvorum.model.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HistogramTest {
    @Test
    void eachBucketIsTwiceAsWideAsThePreviousOne() {
        Histogram durations = new Histogram(Buckets.exponential(0.001, 2, 3));
        durations.observeNanos(Duration.ofMillis(1).toNanos());
        durations.observeNanos(Duration.ofMillis(3).toNanos());
        durations.observeNanos(Duration.ofMillis(100).toNanos());

        assertThat(durations.snapshot().bounds()).containsExactly(0.001, 0.002, 0.004, Double.POSITIVE_INFINITY);
        assertThat(durations.snapshot().counts()).containsExactly(1L, 0L, 1L, 1L);
        assertThat(durations.snapshot().sum()).isCloseTo(0.104, within(1e-12));
    }

    @Test
    void diskAndRoundTripBucketsAreThoseOfEtcd() {
        assertThat(Buckets.DISK_SECONDS.bounds()).startsWith(0.001).endsWith(8.192, Double.POSITIVE_INFINITY);
        assertThat(Buckets.ROUND_TRIP_SECONDS.bounds()).startsWith(0.0001).endsWith(3.2768, Double.POSITIVE_INFINITY);
    }
}
