package io.kvorum.kubelet;

import static io.kvorum.kubelet.TaskFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StartupSequenceTest {
    private final TaskRegistry tasks = TaskRegistry.install();
    private final List<String> started = new CopyOnWriteArrayList<>();

    @Test
    void aFailedStepIsReportedAndRetriedWithoutRepeatingEarlierSteps() {
        var isBroken = new AtomicBoolean(true);
        try (var startup = new StartupSequence("failing-startup")) {
            startup.then(() -> started.add("workers"))
                    .then(() -> {
                        if (isBroken.get()) {
                            throw new IllegalStateException("injected");
                        }
                        started.add("eviction");
                    })
                    .then(() -> started.add("housekeeping"))
                    .start();

            TaskHealth failed = TaskFixture.awaitState("failing-startup", TaskHealth.State.FAILED);
            assertThat(failed.isNeededForPods()).isTrue();
            assertThat(failed.reason()).contains("injected");
            assertThat(started).containsExactly("workers");

            isBroken.set(false);
            await(() -> TaskFixture.task("failing-startup").isEmpty());
            assertThat(started).containsExactly("workers", "eviction", "housekeeping");
        }
    }

    @Test
    void anUnreachableApiServerDoesNotBreakTheStartup() {
        var attempts = new AtomicInteger();
        try (var startup = new StartupSequence("offline-startup")) {
            startup.until(() -> {
                        attempts.incrementAndGet();
                        throw new KubernetesClientException("connection refused");
                    })
                    .start();

            await(() -> attempts.get() > 1);
            assertThat(tasks.broken()).extracting(TaskHealth::name).doesNotContain("offline-startup");
        }
    }

    @Test
    void closingEndsAWaitAndSkipsTheRemainingSteps() {
        try (var startup = new StartupSequence("closed-startup")) {
            startup.await(() -> {
                        started.add("waiting");
                        new CountDownLatch(1).await();
                    })
                    .then(() -> started.add("workers"))
                    .start();
            await(() -> !started.isEmpty());
        }

        assertThat(TaskFixture.task("closed-startup")).isEmpty();
        assertThat(started).containsExactly("waiting");
    }
}
