package io.kvorum.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.EvictionSignal.Condition;
import io.kvorum.kubelet.config.Threshold;
import io.kvorum.kubelet.config.ThresholdValue;
import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.process.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ThresholdEvaluatorTest {
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final Duration TRANSITION = Duration.ofMinutes(5);

    @Test
    void hardThresholdTriggersImmediately() {
        ThresholdEvaluator history = history(Threshold.hard(EvictionSignal.MEMORY, ThresholdValue.of(100)));

        assertThat(history.judge(memory(100), START)).isEqualTo(Pressure.NONE);
        Pressure pressure = history.judge(memory(99), START);
        assertThat(pressure.conditions()).containsExactly(Condition.MEMORY);
        assertThat(pressure.due())
                .singleElement()
                .satisfies(due -> assertThat(due.signal()).isEqualTo(EvictionSignal.MEMORY));
    }

    @Test
    void aConditionStaysForTheTransitionPeriodSoThatItDoesNotFlap() {
        ThresholdEvaluator history = history(Threshold.hard(EvictionSignal.MEMORY, ThresholdValue.of(100)));
        history.judge(memory(50), START);

        Pressure soonAfter = history.judge(memory(500), START.plus(TRANSITION));
        assertThat(soonAfter.conditions()).containsExactly(Condition.MEMORY);
        assertThat(soonAfter.due()).isEmpty();
        assertThat(history.judge(memory(500), START.plus(TRANSITION).plusSeconds(1)))
                .isEqualTo(Pressure.NONE);
    }

    @Test
    void softThresholdTriggersAfterAnUninterruptedGracePeriod() {
        ThresholdEvaluator history = history(new Threshold(
                EvictionSignal.MEMORY,
                ThresholdValue.percent(50),
                ThresholdValue.NONE,
                Optional.of(Duration.ofSeconds(90))));

        assertThat(history.judge(memory(400), START).due()).isEmpty();
        assertThat(history.judge(memory(600), START.plusSeconds(60)).due()).isEmpty();
        assertThat(history.judge(memory(400), START.plusSeconds(100)).due()).isEmpty();
        assertThat(history.judge(memory(400), START.plusSeconds(190)).due()).hasSize(1);
    }

    @Test
    void pressureEndsOnlyAfterTheMinimumReclaimIsFreed() {
        ThresholdEvaluator history = history(Threshold.hard(EvictionSignal.IMAGE_DISK, ThresholdValue.percent(5))
                .reclaiming(ThresholdValue.percent(10)));

        assertThat(history.judge(disk(60), START).due()).isEmpty();
        assertThat(history.judge(disk(40), START).due()).hasSize(1);
        assertThat(history.judge(disk(149), START).due()).hasSize(1);
        assertThat(history.judge(disk(150), START).due()).isEmpty();
        assertThat(history.judge(disk(60), START).due()).isEmpty();
    }

    @Test
    void memoryPressureTakesPriorityOverDiskPressure() {
        ThresholdEvaluator history = history(
                Threshold.hard(EvictionSignal.IMAGE_DISK, ThresholdValue.percent(5)),
                Threshold.hard(EvictionSignal.MEMORY, ThresholdValue.of(100)));
        Map<EvictionSignal, Level> levels =
                Map.of(EvictionSignal.IMAGE_DISK, new Level(1, 1000), EvictionSignal.MEMORY, new Level(1, 1000));
        assertThat(history.judge(levels, START).due())
                .extracting(Pressure.Shortage::signal)
                .containsExactly(EvictionSignal.MEMORY, EvictionSignal.IMAGE_DISK);
    }

    @Test
    void unknownSignalValueCausesNoPressure() {
        ThresholdEvaluator history = history(Threshold.hard(EvictionSignal.NODE_INODES, ThresholdValue.percent(5)));
        assertThat(history.judge(Map.of(), START)).isEqualTo(Pressure.NONE);
        assertThat(history.judge(Map.of(EvictionSignal.NODE_INODES, new Level(0, 0)), START))
                .isEqualTo(Pressure.NONE);
        assertThat(Inodes.of(Path.of("/proc"))).isEqualTo(new Level(0, 0));
        assertThat(Inodes.of(Path.of("/proc/missing"))).isEqualTo(new Level(0, 0));
    }

    @Test
    void inodeCountsAreThoseOfStat() {
        String[] counts = Command.of(Duration.ofSeconds(30), "stat", "-f", "-c", "%d %c", "/dev/shm")
                .runOrThrow()
                .strip()
                .split(" ");

        Level level = Inodes.of(Path.of("/dev/shm"));

        assertThat(level.capacity()).isEqualTo(Long.parseLong(counts[1]));
        assertThat(level.available()).isCloseTo(Long.parseLong(counts[0]), within(1000L));
    }

    @Test
    void thresholdIsEvaluatedAgainstTheFullerOfTwoDisks() {
        assertThat(new Level(50, 100).scarcer(new Level(10, 1000))).isEqualTo(new Level(10, 1000));
        assertThat(new Level(50, 100).scarcer(new Level(0, 0))).isEqualTo(new Level(50, 100));
        assertThat(new Level(0, 0).scarcer(new Level(50, 100))).isEqualTo(new Level(50, 100));
    }

    private static ThresholdEvaluator history(Threshold... thresholds) {
        return new ThresholdEvaluator(new EvictionSettings(List.of(thresholds), TRANSITION, Duration.ZERO));
    }

    private static Map<EvictionSignal, Level> memory(long available) {
        return Map.of(EvictionSignal.MEMORY, new Level(available, 1000));
    }

    private static Map<EvictionSignal, Level> disk(long available) {
        return Map.of(EvictionSignal.IMAGE_DISK, new Level(available, 1000));
    }
}
