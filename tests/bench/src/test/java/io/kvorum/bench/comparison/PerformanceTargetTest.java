package io.kvorum.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bench.load.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;

class PerformanceTargetTest {
    private static final Scenario PUTS = Scenario.all().stream()
            .filter(cell -> cell.kind().equals(Scenario.PUTS) && cell.clients() == 64)
            .findFirst()
            .orElseThrow();

    @Test
    void aTargetIsCheckedAgainstTheMedianOfTheRounds() {
        Results results = Results.of(List.of(PUTS));
        add(results.ours(), 1000, 2600, 3000);
        add(results.theirs(), 1000);

        assertThat(PerformanceTarget.all(results))
                .filteredOn(bar -> bar.promise().startsWith("puts a second"))
                .singleElement()
                .satisfies(bar -> assertThat(bar.found()).isEqualTo("2.60"))
                .satisfies(bar -> assertThat(bar.isMet()).isTrue());
    }

    @Test
    void anUnmeasuredTargetIsNotMet() {
        assertThat(PerformanceTarget.all(Results.of(List.of(PUTS))))
                .isNotEmpty()
                .noneMatch(PerformanceTarget::isMet);
    }

    private static void add(Results.Side side, double... perSecond) {
        for (double rate : perSecond) {
            side.add(PUTS, new ClusterPair.Measured(new Measurements(rate, 1, 1, 1, 1, 1, 1, 1, 1, 0), ""));
        }
    }
}
