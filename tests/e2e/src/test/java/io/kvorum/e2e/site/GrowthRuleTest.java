package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GrowthRuleTest {
    private static final int NEVER = -1;

    @Test
    void steadyGrowthIsAViolation() {
        assertThat(violation(NEVER, 100, 110, 120, 130, 140, 150, 160, 170)).contains("grew from 130 to 160");
    }

    @Test
    void aLatePeakIsNoViolation() {
        assertThat(violation(NEVER, 100, 100, 100, 100, 100, 100, 100, 200)).isEmpty();
    }

    @Test
    void aLastingIncreaseIsAllowedOnlyForANewLeader() {
        long[] values = {100, 100, 100, 100, 100, 150, 150, 150};

        assertThat(violation(5, values)).isEmpty();
        assertThat(violation(NEVER, values)).isPresent();
        assertThat(violation(3, values)).isPresent();
    }

    @Test
    void growthBeforeOrAfterTheElectionIsAViolation() {
        assertThat(violation(6, 100, 100, 100, 100, 120, 140, 190, 190)).isPresent();
        assertThat(violation(4, 100, 100, 100, 100, 150, 160, 170, 180)).isPresent();
    }

    @Test
    void aLowSampleBeforeTheElectionDoesNotHideGrowth() {
        assertThat(violation(4, 100, 100, 100, 50, 150, 160, 170, 180)).isPresent();
    }

    private static Optional<String> violation(int firstAsLeader, long... values) {
        List<Long> samples = LongStream.of(values).boxed().toList();
        return GrowthRule.violation(samples, firstAsLeader);
    }
}
