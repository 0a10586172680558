package io.kvorum.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ColdStartTest {
    private static final List<ColdStart.Stage> STAGES = ColdStart.stages(true);

    @Test
    void theFirstMinuteStartsWithoutAWarmUp() {
        assertThat(STAGES.getFirst().length()).isEqualTo(Duration.ofSeconds(10));
        assertThat(STAGES.getFirst().length().plus(STAGES.get(1).length())).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void oneFailedPutMissesATarget() {
        Results results = Results.of(STAGES.stream().map(ColdStart.Stage::cell).toList());
        STAGES.forEach(stage -> add(results.ours(), stage, 0));
        STAGES.forEach(stage -> add(results.theirs(), stage, 0));
        assertThat(ColdStart.bars(results))
                .filteredOn(bar -> bar.promise().equals("no put fails"))
                .singleElement()
                .matches(PerformanceTarget::isMet);

        add(results.ours(), STAGES.getFirst(), 1);

        assertThat(ColdStart.bars(results))
                .filteredOn(bar -> bar.promise().equals("no put fails"))
                .singleElement()
                .matches(bar -> !bar.isMet());
    }

    private static void add(Results.Side side, ColdStart.Stage stage, double errors) {
        side.add(stage.cell(), new ClusterPair.Measured(new Measurements(1, 1, 1, 1, 1, 1, 1, 1, 1, errors), ""));
    }
}
