package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PendingChangesTest {
    private final BackgroundTask task = BackgroundTask.named("test").build(() -> {});
    private final PendingChanges changes = new PendingChanges();

    @Test
    void theInitialStateIsPendingUntilItIsApplied() throws InterruptedException {
        assertThat(changes.await(task, Duration.ZERO)).isTrue();

        changes.applied();

        assertThat(changes.await(task, Duration.ZERO)).isFalse();
    }

    @Test
    void aChangeSurvivesAnInterruptedUpdate() throws InterruptedException {
        changes.applied();
        changes.signal();
        assertThat(changes.await(task, Duration.ZERO)).isTrue();

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> changes.gather(Duration.ofSeconds(1))).isInstanceOf(InterruptedException.class);

        assertThat(changes.await(task, Duration.ZERO)).isTrue();
    }

    @Test
    void aChangeDuringAnUpdateCausesAnotherUpdate() throws InterruptedException {
        changes.gather(Duration.ZERO);
        changes.signal();
        changes.applied();

        assertThat(changes.await(task, Duration.ZERO)).isTrue();
    }

    @Test
    void aWakeUpIsNoChangeAndHidesNone() throws InterruptedException {
        changes.applied();
        changes.wake();
        changes.wake();
        changes.signal();

        assertThat(changes.await(task, Duration.ofDays(1))).isFalse();
        assertThat(changes.await(task, Duration.ZERO)).isTrue();
    }
}
