package io.kvorum.model.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PrometheusTextTest {
    private final PrometheusText text = new PrometheusText();

    @Test
    void bucketsAreCumulativeAndIncludeTheirBound() {
        var histogram = new Histogram(Buckets.exponential(0.0001, 2, 3));
        List.of(100_000L, 300_000L, 2_000_000_000L).forEach(histogram::observeNanos);

        text.family("a_seconds", "Durations.", "histogram");
        text.histogram("a_seconds", "To=\"1\"", histogram.snapshot());

        assertThat(text).hasToString("""
            # HELP a_seconds Durations.
            # TYPE a_seconds histogram
            a_seconds_bucket{To="1",le="0.0001"} 1
            a_seconds_bucket{To="1",le="0.0002"} 1
            a_seconds_bucket{To="1",le="0.0004"} 2
            a_seconds_bucket{To="1",le="+Inf"} 3
            a_seconds_sum{To="1"} 2.0004
            a_seconds_count{To="1"} 3
            """);
    }

    @Test
    void integersArePlainAndNamesAndEmptyFamiliesAreKept() {
        text.gauge("c", "Large.", Long.MAX_VALUE);
        text.counter("a_success", "Whole.", 12_345_678.0);
        text.family("b", "Empty.", "counter");

        assertThat(text).hasToString("""
            # HELP a_success Whole.
            # TYPE a_success counter
            a_success 12345678
            # HELP b Empty.
            # TYPE b counter
            # HELP c Large.
            # TYPE c gauge
            c 9223372036854775807
            """);
    }
}
