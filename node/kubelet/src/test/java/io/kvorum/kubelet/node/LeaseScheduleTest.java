package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseScheduleTest {
    @ParameterizedTest
    @CsvSource({
        "2026-01-01T00:00:00.210Z, 9790",
        "2026-01-01T00:00:07Z, 3000",
        "2026-01-01T00:00:09.998Z, 10002",
        "1969-12-31T23:59:55Z, 5000"
    })
    void allNodesRenewAtTheSameTime(Instant now, long pauseMillis) {
        assertThat(LeaseSchedule.untilNext(now, Duration.ofSeconds(10))).hasMillis(pauseMillis);
    }
}
