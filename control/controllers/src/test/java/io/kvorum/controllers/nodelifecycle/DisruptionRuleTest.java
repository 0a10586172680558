package io.kvorum.controllers.nodelifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisruptionRuleTest {
    @ParameterizedTest
    @CsvSource({"1, 1, true", "3, 1, false", "3, 2, false", "3, 3, true", "5, 3, true", "6, 3, false", "10, 6, true"})
    void noPodsAreEvictedWhenMostNodesAreUnreachable(int nodes, int down, boolean isDisrupted) {
        assertThat(NodeLifecycleController.isDisrupted(down, nodes)).isEqualTo(isDisrupted);
    }
}
