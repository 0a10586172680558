package io.kvorum.model.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.task.TaskHealth.State;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest {
    private static final Duration SHORT = Duration.ofMillis(1);

    private final TaskRegistry registry = new TaskRegistry();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger runs = new AtomicInteger();

    private BackgroundTask.Builder task() {
        return BackgroundTask.named("sample").backoff(SHORT, SHORT).reportingTo(registry, nanos::get);
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private static void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(30));
            LockSupport.parkNanos(SHORT.toNanos());
        }
    }

    @Test
    void usageCountsRunsWithoutTheirWaitsAndOutlivesTheTask() {
        var self = new AtomicReference<BackgroundTask>();
        self.set(task().untilSuccess().build(() -> {
            advance(Duration.ofSeconds(1));
            self.get().progressed();
            self.get().idle(() -> nanos.addAndGet(Duration.ofHours(1).toNanos()));
            advance(Duration.ofSeconds(2));
        }));
        self.get().start();
        await(() -> self.get().isClosed() && registry.all().isEmpty());

        assertThat(registry.usage().get("sample"))
                .extracting(TaskUsage::wakeUps, TaskUsage::busyTime)
                .containsExactly(2L, Duration.ofSeconds(3));
    }

    @Test
    void anErrorIsReportedAndTheTaskRecovers() {
        var isBroken = new AtomicBoolean(true);
        try (var task = task().subject("one").start(() -> {
            if (isBroken.get()) {
                throw new AssertionError("a\nbug");
            }
        })) {
            await(() -> !registry.broken().isEmpty());
            advance(Duration.ofSeconds(3));

            assertThat(task.health().describe())
                    .isEqualTo("sample (one): failed for 3s: java.lang.AssertionError: a bug");
            assertThat(task.health().sinceSuccess()).isEmpty();

            isBroken.set(false);
            await(() -> registry.broken().isEmpty());
            assertThat(task.health().sinceSuccess()).contains(Duration.ZERO);
            assertThat(task.health().sinceFailure()).isPresent();
        }
    }

    @Test
    void anExpectedFailureIsReportedOnlyWhenItLasts() {
        try (var task = task().expecting(IOException.class).start(() -> {
            runs.incrementAndGet();
            throw new IOException("no quorum");
        })) {
            await(() -> runs.get() > 1);
            assertThat(task.health().state()).isEqualTo(State.HEALTHY);

            advance(Duration.ofSeconds(10));

            assertThat(task.health().describe()).isEqualTo("sample: retrying for 10s: no quorum");
            assertThat(registry.broken()).isEmpty();
        }
    }

    @Test
    void aRunBeyondItsDeadlineHangsUntilItEnds() {
        var release = new Semaphore(0);
        try (var task = task().deadline(Duration.ofMinutes(1)).start(release::acquire)) {
            await(release::hasQueuedThreads);
            advance(Duration.ofMinutes(1));

            assertThat(task.health().state()).isEqualTo(State.HUNG);
            assertThat(registry.broken()).hasSize(1);

            release.release();
            await(() -> registry.broken().isEmpty());
        }
    }

    @Test
    void waitingForWorkIsNoHang() {
        var work = new Semaphore(0);
        var self = new AtomicReference<BackgroundTask>();
        self.set(task().continuously().build(() -> self.get().idle(() -> work.tryAcquire(1, TimeUnit.DAYS))));
        try (var task = self.get()) {
            task.start();
            await(work::hasQueuedThreads);
            advance(Duration.ofHours(1));

            assertThat(task.health().state()).isEqualTo(State.HEALTHY);
        }
    }

    @Test
    void aWakeDuringARunCausesAnotherRun() {
        var release = new Semaphore(0);
        try (var task = task().start(() -> {
            release.acquire();
            runs.incrementAndGet();
        })) {
            await(release::hasQueuedThreads);
            task.wake();
            release.release(2);

            await(() -> runs.get() == 2);
        }
    }

    @Test
    void aTaskThatRunsUntilSuccessLeavesTheRegistry() {
        BackgroundTask task = task().untilSuccess().start(() -> {
            if (runs.incrementAndGet() < 3) {
                throw new IllegalStateException();
            }
        });

        await(() -> task.isClosed() && registry.all().isEmpty());
        assertThat(runs).hasValue(3);
    }

    @Test
    void closeInterruptsTheRunAndWaitsForIt() {
        BackgroundTask task = task().start(() -> {
            runs.incrementAndGet();
            new CountDownLatch(1).await();
        });
        await(() -> runs.get() == 1);

        task.close();

        assertThat(registry.all()).isEmpty();
        assertThat(task.health().sinceFailure()).isEmpty();
    }

    @Test
    void anUninterruptibleRunFinishes() {
        var release = new Semaphore(0);
        BackgroundTask task = task().uninterruptible().start(() -> {
            release.acquire();
            runs.incrementAndGet();
        });
        await(release::hasQueuedThreads);

        task.cancel();
        release.release();
        task.close();

        assertThat(runs).hasValue(1);
    }

    @Test
    void aTaskThatIsClosedBeforeItsStartNeverRuns() {
        BackgroundTask task = task().build(runs::incrementAndGet);

        task.close();
        task.start();
        task.close();

        assertThat(runs).hasValue(0);
    }
}
