package io.kvorum.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void theSeedDeterminesTheSchedule() {
        assertThat(FaultSchedule.faults(new Random(1), MINUTE, true))
                .isEqualTo(FaultSchedule.faults(new Random(1), MINUTE, true));
        assertThat(FaultSchedule.upkeep(new Random(1), MINUTE)).isEqualTo(FaultSchedule.upkeep(new Random(1), MINUTE));
        assertThat(FaultSchedule.faults(new Random(1), MINUTE, true))
                .isNotEqualTo(FaultSchedule.faults(new Random(2), MINUTE, true));
    }

    @Test
    void onlyProcessFaultsAreScheduledWithoutLabHosts() {
        FaultSchedule schedule = FaultSchedule.faults(new Random(1), Duration.ofHours(1), false);

        assertThat(schedule.steps())
                .extracting(step -> step.fault().kind())
                .doesNotContain("Isolate", "CutPair", "Mute", "Deafen", "Unplug", "Slow", "SlowAll", "FillDisk")
                .contains("Kill", "KillAll", "KillMost", "Stop", "Pause", "TearLog", "FlipLog", "FlipState");
    }
}
