package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.drbd.HungDisk.Counters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HungDiskTest {
    private Duration now = Duration.ZERO;
    private final HungDisk disk = new HungDisk(() -> now.toNanos());

    @Test
    void aDiskHangsAfterAMinuteWithoutACompletionUntilItCompletesARequest() {
        assertThat(after(0, 7, 1)).isFalse();
        assertThat(after(59, 7, 3)).isFalse();
        assertThat(after(1, 7, 3)).isTrue();
        assertThat(after(1, 8, 2)).isFalse();
    }

    @Test
    void neitherASlowNorAnIdleDiskHangs() {
        for (int completed = 0; completed < 5; completed++) {
            assertThat(after(50, completed, 100)).isFalse();
        }
        assertThat(after(600, 5, 0)).isFalse();
        assertThat(after(600, 5, 1)).isFalse();
    }

    @Test
    void theCountersOfOldAndNewKernelsAreRead() {
        assertThat(Counters.parse("   1 0 8 0   20 0 9 0   3 5 5\n")).isEqualTo(new Counters(21, 3));
        assertThat(Counters.parse("1 0 8 0 20 0 9 0 3 5 5 300 0 0 0 4000 1\n")).isEqualTo(new Counters(4321, 3));
    }

    private boolean after(int seconds, long completed, long inFlight) {
        now = now.plusSeconds(seconds);
        disk.observe(Map.of(Path.of("data"), new Counters(completed, inFlight), Path.of("idle"), new Counters(0, 0)));
        return disk.isHung();
    }
}
