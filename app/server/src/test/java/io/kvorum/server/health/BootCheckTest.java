package io.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootCheckTest {
    private Duration now = Duration.ZERO;
    private boolean hasStartingPods = true;
    private Path marker;
    private BootCheck check;

    @BeforeEach
    void boot(@TempDir Path run) {
        marker = run.resolve("k3s/pods-starting");
        check = new BootCheck(true, marker, () -> now.toNanos());
    }

    @Test
    void rebootIsAProblemUntilThePodsHaveBeenReadyOnce() {
        assertThat(check.problems()).extracting(NodeProblem::kind).containsExactly(ProblemKind.PODS_STARTING);
        check.follow(() -> hasStartingPods);
        assertThat(check.problems()).hasSize(1);

        hasStartingPods = false;
        assertThat(check.problems()).as("before other nodes know").hasSize(1);
        now = Duration.ofSeconds(10);
        assertThat(check.problems()).isEmpty();
        hasStartingPods = true;
        assertThat(check.problems()).isEmpty();
    }

    @Test
    void podThatLosesItsReadinessRestartsTheWaitForOtherNodes() {
        check.follow(() -> hasStartingPods);
        for (boolean isStarting : new boolean[] {false, true, false, false}) {
            hasStartingPods = isStarting;
            assertThat(check.problems()).hasSize(1);
            now = now.plusSeconds(6);
        }

        assertThat(check.problems()).isEmpty();
    }

    @Test
    void podThatNeverBecomesReadyIsLeftToTheCheckOfWorkloads() {
        check.follow(() -> true);
        now = Duration.ofMinutes(2);

        assertThat(check.problems()).isEmpty();
    }

    @Test
    void restartOfTheNodeIsAProblemOnlyUntilThePodsHaveReturned() {
        var restarted = new BootCheck(false, marker, () -> now.toNanos());
        assertThat(restarted.problems()).hasSize(1);

        restarted.follow(() -> false);
        assertThat(restarted.problems()).hasSize(1);
        now = Duration.ofSeconds(10);

        assertThat(restarted.problems()).isEmpty();
        assertThat(new BootCheck(false, marker, () -> 0).problems()).isEmpty();
    }
}
