package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CpuUsageTest {
    private static final long SECOND = 1_000_000_000;

    private final CpuUsage use = new CpuUsage();

    private long after(long seconds, long usedSeconds) {
        return use.nanoCores("web", usedSeconds * SECOND, Duration.ofSeconds(100 + seconds), seconds * SECOND);
    }

    @Test
    void theFirstValueIsTheLifetimeAverage() {
        assertThat(after(0, 50)).isEqualTo(SECOND / 2);
    }

    @Test
    void laterValuesCoverTheTimeSinceAnEarlierSample() {
        after(0, 0);

        assertThat(after(20, 40)).isEqualTo(2 * SECOND);
        assertThat(after(40, 40)).isZero();
    }

    @Test
    void requestsInQuickSuccessionShareTheirBaseline() {
        after(0, 0);
        after(20, 20);

        assertThat(after(21, 20)).isEqualTo(20 * SECOND / 21);
    }

    @Test
    void aRemovedContainerIsForgotten() {
        after(0, 0);
        use.keep(Set.of());

        assertThat(after(100, 100)).isEqualTo(SECOND / 2);
    }
}
