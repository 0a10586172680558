package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Set {@code -Dsimulation.seeds} for more runs. */
class SimulationTest {
    private static final long SEEDS = Long.getLong("simulation.seeds", 200);

    @Test
    void noAcknowledgedWriteIsLostAndEveryRunRecovers() {
        Set<Transition> seen = EnumSet.noneOf(Transition.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            var simulation = new Simulation(seed, null);
            try {
                seen.addAll(simulation.run());
            } catch (AssertionError e) {
                throw new AssertionError("seed %d: %s".formatted(seed, e.getMessage()), e);
            }
        }
        assertThat(seen).containsAll(EnumSet.complementOf(EnumSet.of(Transition.LOSE, Transition.REPLACE)));
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCLUDE", "RESIGN"})
    @Tag("thorough")
    void writesAreLostIfTheArbiterIsBypassed(Transition bypassed) {
        boolean isDetected = LongStream.range(0, 10_000)
                .mapToObj(seed -> String.valueOf(catchThrowable(() -> new Simulation(seed, bypassed).run())))
                .anyMatch(violation -> violation.contains("acknowledge"));

        assertThat(isDetected).isTrue();
    }
}
