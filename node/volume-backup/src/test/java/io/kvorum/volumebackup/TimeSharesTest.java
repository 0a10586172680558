package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.restic.BackupFailed;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimeSharesTest {
    private final Map<String, Long> finishedAt = new HashMap<>();
    private long now;

    @Test
    void manyEndlessTasksOfOneNamespaceLeaveTheOtherItsShare() throws InterruptedException {
        run(Map.of("a/1", 9999, "a/2", 9999, "a/3", 9999, "b/1", 450));

        assertThat(finishedAt).containsOnlyKeys("b/1");
    }

    @Test
    void aLongTaskGetsTheTimeThatTheOthersHaveLeft() throws InterruptedException {
        run(Map.of("a/1", 600, "b/1", 1, "c/1", 1));

        assertThat(finishedAt).containsOnlyKeys("a/1", "b/1", "c/1");
    }

    private void run(Map<String, Integer> durations) throws InterruptedException {
        new TimeShares<String>(Duration.ofNanos(1000), () -> now)
                .run(durations.keySet().stream().sorted().toList(), task -> task.substring(0, 1), (task, deadline) -> {
                    try {
                        for (int step = 0; step < durations.get(task); step++, now++) {
                            deadline.run();
                        }
                        finishedAt.put(task, now);
                    } catch (BackupFailed _) {
                        finishedAt.remove(task);
                    }
                });
    }
}
