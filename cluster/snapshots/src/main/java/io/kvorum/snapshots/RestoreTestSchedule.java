package io.kvorum.snapshots;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.schedule.SaveRules;
import io.kvorum.snapshots.RestoreTestResult.Outcome;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Tests the newest snapshot once per interval, in the background. After a failed or skipped test, it also tests the next new
 * snapshot, so that an operator can confirm a fix.
 */
final class RestoreTestSchedule implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreTestSchedule.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    /**
     * The delay of the next test if the previous process was killed during a test. The test may have been the cause, and must not lead
     * to a crash loop.
     */
    private static final Duration DELAY_AFTER_KILL = Duration.ofDays(1);
    /** The minimum time between two early tests, because a script may save a snapshot every few minutes. */
    private static final Duration RETRY_PAUSE = Duration.ofHours(1);

    /** A test runs at idle priority, so it can take hours on a busy host. */
    private static final Duration DEADLINE = Duration.ofDays(1);

    private final Duration interval;
    private final Parts parts;
    private final InstantSource clock;
    private final BackgroundTask task;
    private Instant lastRetry = Instant.EPOCH;
    private boolean isScratchDeleted;
    private long nextCheckNanos;

    /** The schedule's dependencies. */
    record Parts(RestoreTester tester, NewestSnapshot newest, SnapshotHistory history, SnapshotObserver observer) {}

    /** @param interval zero disables the tests */
    RestoreTestSchedule(Duration interval, Parts parts, InstantSource clock) {
        this.interval = interval;
        this.parts = parts;
        this.clock = clock;
        this.task = BackgroundTask.named("restore-test")
                .every(() -> Duration.ofNanos(nextCheckNanos - System.nanoTime()))
                .deadline(DEADLINE)
                .expecting(UncheckedIOException.class, SnapshotInaccessible.class)
                .build(this::check);
    }

    void start() {
        task.start();
    }

    private void check() {
        if (!isScratchDeleted) {
            checkAfter(parts.tester().deleteScratch() ? DELAY_AFTER_KILL : SaveRules.FIRST_TEST_DELAY);
            isScratchDeleted = true;
        }
        if (!interval.isPositive()) {
            task.cancel();
        } else if (System.nanoTime() - nextCheckNanos >= 0) {
            checkAfter(RETRY_PAUSE); // A test that throws is too expensive to repeat after a short backoff.
            testIfDue();
            checkAfter(CHECK_INTERVAL);
        }
    }

    private void checkAfter(Duration pause) {
        nextCheckNanos = System.nanoTime() + (pause.compareTo(interval) < 0 ? pause : interval).toNanos();
    }

    void testIfDue() {
        Instant now = clock.instant();
        Optional<RestoreTestResult> last = parts.history().restoreTest();
        Optional<Instant> time = last.map(RestoreTestResult::time);
        boolean mayRetry =
                last.filter(result -> result.outcome() != Outcome.PASSED).isPresent()
                        && SaveRules.hasPassed(RETRY_PAUSE, lastRetry, now);
        if (!SaveRules.isTestDue(interval, time, mayRetry, now)) {
            return;
        }
        boolean isEarly = !SaveRules.isTestDue(interval, time, false, now);
        parts.newest()
                .find()
                .filter(snapshot -> !isEarly
                        || !snapshot.name().text().equals(last.orElseThrow().snapshot()))
                .ifPresent(snapshot -> {
                    lastRetry = isEarly ? now : lastRetry;
                    test(snapshot);
                });
    }

    private void test(SavedSnapshot snapshot) {
        RestoreTestResult result = parts.tester().test(snapshot);
        boolean isPassed = result.outcome() == Outcome.PASSED;
        // A shutdown, or the deletion of the snapshot during the test, says nothing about the snapshot.
        if (task.isClosed() || (!isPassed && !Files.exists(snapshot.file()))) {
            return;
        }
        if (isPassed) {
            lastRetry = Instant.EPOCH;
        }
        parts.history().recordRestoreTest(result);
        parts.observer().restoreTested(snapshot, result);
        switch (result.outcome()) {
            case PASSED -> log(Level.INFO, "snapshot restore test passed", result);
            case FAILED -> log(Level.ERROR, "snapshot restore test failed", result);
            case SKIPPED -> log(Level.WARN, "snapshot restore test skipped", result);
        }
    }

    private static void log(Level level, String message, RestoreTestResult result) {
        LOG.atLevel(level)
                .addKeyValue("snapshot", result.snapshot())
                .addKeyValue("detail", result.message())
                .log(message);
    }

    @Override
    public void close() {
        task.close();
    }
}
