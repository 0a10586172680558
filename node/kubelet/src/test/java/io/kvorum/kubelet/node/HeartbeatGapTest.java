package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HeartbeatGapTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration PERIOD = Duration.ofSeconds(10);

    @Test
    void aNodeReportsItsStatusAgainAfterAPartition() {
        HeartbeatGap silence = new HeartbeatGap(START);

        silence.heard(START.plusSeconds(11), PERIOD);
        assertThat(silence.isOver()).isFalse();
        silence.heard(START.plusSeconds(60), PERIOD);
        assertThat(silence.isOver()).isTrue();
        silence.heard(START.plusSeconds(70), PERIOD);
        assertThat(silence.isOver()).as("until it has reported").isTrue();
        silence.reported();
        assertThat(silence.isOver()).isFalse();
    }
}
