package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.task.TaskHealth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeHealthCheckTest {
    @Test
    void aShortFailureKeepsTheNodeReady() {
        assertThat(brokenTask(TaskHealth.State.FAILED, 9, true)).isEmpty();
    }

    @Test
    void aLastingFailureHasAConstantMessageThatNamesTheTask() {
        assertThat(brokenTask(TaskHealth.State.FAILED, 10, true))
                .contains("background task runtime-relist has failed; see the node's log")
                .isEqualTo(brokenTask(TaskHealth.State.FAILED, 99, true));
    }

    @Test
    void aHangCountsAtOnce() {
        assertThat(brokenTask(TaskHealth.State.HUNG, 1, true))
                .contains("background task runtime-relist hangs; see the node's log");
    }

    @Test
    void aTaskThatPodsDoNotNeedKeepsTheNodeReady() {
        assertThat(brokenTask(TaskHealth.State.HUNG, 3600, false)).isEmpty();
    }

    private static Optional<String> brokenTask(TaskHealth.State state, int seconds, boolean isNeededForPods) {
        return NodeHealthCheck.brokenTask(List.of(new TaskHealth(
                "runtime-relist",
                "",
                state,
                Duration.ofSeconds(seconds),
                "attempt " + seconds,
                Optional.empty(),
                Optional.empty(),
                isNeededForPods)));
    }
}
