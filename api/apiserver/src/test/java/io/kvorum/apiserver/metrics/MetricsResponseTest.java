package io.kvorum.apiserver.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class MetricsResponseTest {
    @Test
    void boundsAreWrittenAsUpstreamWritesThem() {
        assertThat(DoubleStream.of(0, 1e-8, 5e-7, 0.00001, 0.0001, 0.005, 1, 1.25, 30, 604800, 1e6, 15552000, 1e10)
                        .mapToObj(MetricsResponse::bound))
                .containsExactly(
                        "0",
                        "1e-08",
                        "5e-07",
                        "1e-05",
                        "0.0001",
                        "0.005",
                        "1",
                        "1.25",
                        "30",
                        "604800",
                        "1e+06",
                        "1.5552e+07",
                        "1e+10");
    }
}
