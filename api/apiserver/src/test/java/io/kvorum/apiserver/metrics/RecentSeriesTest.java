package io.kvorum.apiserver.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.core.metrics.Counter;
import org.junit.jupiter.api.Test;

class RecentSeriesTest {
    @Test
    void leastRecentlyUsedSeriesIsDropped() {
        Counter counter =
                Counter.builder().name("calls_total").labelNames("name").build();
        var recent = new RecentSeries<>(counter);

        for (int i = 0; i < RecentSeries.MAX_SERIES; i++) {
            recent.labelValues("busy").inc();
            recent.labelValues("once-" + i).inc();
        }

        assertThat(counter.collect().getDataPoints())
                .extracting(series -> series.getLabels().get("name"))
                .hasSize(RecentSeries.MAX_SERIES)
                .contains("busy")
                .doesNotContain("once-0");
    }
}
