package io.kvorum.kubelet.meter;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.metrics.Buckets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistogramsTest {
    private final Histograms histograms = new Histograms(Buckets.of(0.5, 1.0), "kind");

    @Test
    void bucketsIncludeTheirBoundAndNegativeDurationsCountAsZero() {
        List.of(-5, 500, 501, 2000).forEach(millis -> histograms.observe(Duration.ofMillis(millis), "a"));

        Histograms.Series series = histograms.series().getFirst();
        assertThat(series.histogram().counts()).containsExactly(2L, 1L, 1L);
        assertThat(series.histogram().sum()).isEqualTo(3.001);
    }

    @Test
    void theNumberOfSeriesIsBounded() {
        IntStream.range(0, 2 * Histograms.MAX_SERIES).forEach(i -> histograms.observe(Duration.ZERO, "kind" + i));

        assertThat(histograms.series()).hasSize(Histograms.MAX_SERIES);
    }
}
