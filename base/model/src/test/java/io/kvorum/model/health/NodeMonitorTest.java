package io.kvorum.model.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.NodeMonitor.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeMonitorTest {
    private static final List<NodeProblem> SLOW = List.of(new NodeProblem(ProblemKind.FSYNC_SLOW, "slow"));

    private Duration now = Duration.ZERO;
    private List<NodeProblem> found = SLOW;
    private boolean isFailing;
    private int runs;
    private final NodeMonitor monitor = new NodeMonitor(() -> now.toNanos());

    @Test
    void problemIsReportedOnceItIsConfirmedAndEndsBeforeTheNextInterval() {
        monitor.measure(Schedule.every(Duration.ofHours(1)).confirmedFor(Duration.ofMinutes(2)), this::check);

        assertThat(atMinute(0)).isEmpty();
        assertThat(atMinute(1)).isEmpty();
        assertThat(atMinute(2)).isEqualTo(SLOW);
        found = List.of();
        assertThat(atMinute(3)).isEmpty();
        atMinute(62);
        assertThat(runs).isEqualTo(4);
    }

    @Test
    void checkThatFailsKeepsItsLastResult() {
        monitor.measure(Schedule.every(Duration.ofMinutes(1)), this::check);
        atMinute(0);
        isFailing = true;

        assertThat(atMinute(1)).isEqualTo(SLOW);
    }

    private List<NodeProblem> check() throws IOException {
        runs++;
        if (isFailing) {
            throw new IOException("unreadable");
        }
        return found;
    }

    private List<NodeProblem> atMinute(int minute) {
        now = Duration.ofMinutes(minute);
        monitor.runDue();
        return monitor.problems();
    }
}
