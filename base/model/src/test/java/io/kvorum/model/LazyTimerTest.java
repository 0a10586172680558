package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LazyTimerTest {
    private final LazyTimer timer = new LazyTimer();

    @Test
    void longDelayedTaskDoesNotRunEarlyAndCancelledTaskNeverRuns() throws Exception {
        long delay = Duration.ofMillis(2100).toNanos();
        var cancelled = new CompletableFuture<Long>();
        var ran = new CompletableFuture<Long>();
        long start = System.nanoTime();
        timer.schedule(delay - 1_000_000, () -> cancelled.complete(0L)).cancel();
        timer.schedule(delay, () -> ran.complete(System.nanoTime()));

        assertThat(ran.get(30, TimeUnit.SECONDS) - start).isGreaterThanOrEqualTo(delay);
        assertThat(cancelled).isNotDone();
    }

    @Test
    void awaitReturnsTheResultOfAnotherThread() throws Exception {
        var result = CompletableFuture.supplyAsync(
                () -> "done", CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS));

        assertThat(timer.await(result, Duration.ofHours(1))).isEqualTo("done");
    }

    @Test
    void awaitTimesOut() {
        assertThatThrownBy(() -> timer.await(new CompletableFuture<>(), Duration.ofMillis(10)))
                .isInstanceOf(TimeoutException.class);
    }

    @Test
    void awaitCanBeInterrupted() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> timer.await(new CompletableFuture<>(), Duration.ofHours(1)))
                .isInstanceOf(InterruptedException.class);
    }
}
