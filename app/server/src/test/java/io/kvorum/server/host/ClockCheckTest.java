package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClockCheckTest {
    @Test
    void waitEndsWhenTheClockIsSet() {
        var readings = new AtomicInteger();

        ClockCheck.await(
                () -> readings.incrementAndGet() < 3 ? Instant.EPOCH : Instant.parse("2026-01-01T00:00:00Z"),
                Duration.ofMinutes(1));

        assertThat(readings).hasValue(3);
    }

    @Test
    void clockThatStaysIn1970IsReported() {
        assertThatThrownBy(() -> ClockCheck.await(() -> Instant.EPOCH, Duration.ZERO))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("the system time is 1970");
    }
}
