package io.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BootCheckTest {
    private Duration now = Duration.ZERO;
    private boolean hasStartingPods = true;
    private final BootCheck check = new BootCheck(true, () -> now.toNanos());

    @Test
    void rebootIsAProblemUntilThePodsHaveBeenReadyOnce() {
        assertThat(check.problems()).extracting(NodeProblem::kind).containsExactly(ProblemKind.PODS_STARTING);
        check.follow(() -> hasStartingPods);
        assertThat(check.problems()).hasSize(1);

        hasStartingPods = false;
        assertThat(check.problems()).isEmpty();
        hasStartingPods = true;
        assertThat(check.problems()).isEmpty();
    }

    @Test
    void podThatNeverBecomesReadyIsLeftToTheCheckOfWorkloads() {
        check.follow(() -> true);
        now = Duration.ofMinutes(2);

        assertThat(check.problems()).isEmpty();
    }

    @Test
    void restartOfTheProcessIsNoProblem() {
        assertThat(new BootCheck(false, () -> 0).problems()).isEmpty();
    }
}
