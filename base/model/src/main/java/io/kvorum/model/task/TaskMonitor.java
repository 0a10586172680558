package io.kvorum.model.task;

import io.kvorum.model.task.TaskHealth.State;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Derives a task's health from its runs, and logs once when a problem begins and once when it ends. Thread-safe. */
final class TaskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundTask.class);
    /** Expected failures that end within this time, as in a leader election, are neither logged nor reported. */
    private static final Duration GRACE = Duration.ofSeconds(10);
    /** A task that alternates between success and failure logs one failure in this time. */
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

    private static final int MAX_REASON_LENGTH = 300;
    private static final long NEVER = Long.MIN_VALUE;

    /** The settings that determine a task's health. */
    record Settings(String name, String subject, Duration deadline, boolean isNeededForPods) {}

    private record Failures(long since, int count, State state, String reason) {}

    private final Settings settings;
    private final TaskUsage usage;
    private final LongSupplier nanoTime;
    private long busySince = NEVER;
    private long lastSuccess = NEVER;
    private long lastFailure = NEVER;
    private long lastLog = NEVER;
    private @Nullable Failures failures;
    /** The worst state that was logged since the last success. */
    private State logged = State.HEALTHY;

    TaskMonitor(Settings settings, TaskUsage usage, LongSupplier nanoTime) {
        this.usage = usage;
        this.settings = settings;
        this.nanoTime = nanoTime;
    }

    synchronized void busy() {
        busySince = nanoTime.getAsLong();
        usage.wokeUp();
    }

    synchronized void idle() {
        if (busySince != NEVER) {
            usage.worked(nanoTime.getAsLong() - busySince);
            busySince = NEVER;
        }
    }

    void succeeded() {
        boolean wasLogged;
        synchronized (this) {
            lastSuccess = nanoTime.getAsLong();
            if (busySince != NEVER) {
                usage.worked(lastSuccess - busySince);
                busySince = lastSuccess;
            }
            failures = null;
            wasLogged = logged != State.HEALTHY;
            logged = State.HEALTHY;
        }
        if (wasLogged) {
            about(LOG.atInfo()).log("a background task has recovered");
        }
    }

    /** Returns the number of consecutive failures. */
    int failed(Throwable failure, boolean isExpected) {
        State state = isExpected ? State.RETRYING : State.FAILED;
        String reason = reason(failure, isExpected);
        int count;
        boolean isLogged;
        synchronized (this) {
            lastFailure = nanoTime.getAsLong();
            idle();
            count = failures == null ? 1 : failures.count() + 1;
            failures = new Failures(failures == null ? lastFailure : failures.since(), count, state, reason);
            boolean isFirstInInterval = lastLog == NEVER || isOlder(lastLog, LOG_INTERVAL);
            isLogged = (isOlder(failures.since(), GRACE) || (!isExpected && isFirstInInterval)) && claimLog(state);
        }
        if (isLogged && !isExpected) {
            about(LOG.atError()).setCause(failure).log("a background task failed, retrying");
        } else {
            about(isLogged ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("reason", reason)
                    .log("a background task cannot proceed, retrying");
        }
        return count;
    }

    /** @param thread the task's thread, whose stack trace is logged if the task hangs */
    TaskHealth health(Thread thread) {
        TaskHealth health;
        boolean isNewHang;
        synchronized (this) {
            health = current();
            isNewHang = health.state() == State.HUNG && claimLog(State.HUNG);
        }
        if (isNewHang) {
            var stack = new IllegalStateException(health.reason());
            stack.setStackTrace(thread.getStackTrace());
            about(LOG.atError())
                    .setCause(stack)
                    .log("a background task hangs; restart the service if it does not recover");
        }
        return health;
    }

    synchronized boolean mayBeUnhealthy() {
        return busySince != NEVER || failures != null;
    }

    private TaskHealth current() {
        if (busySince != NEVER && isOlder(busySince, settings.deadline())) {
            return health(
                    State.HUNG,
                    age(busySince),
                    "no progress within %ds".formatted(settings.deadline().toSeconds()));
        }
        if (failures != null && (failures.state() == State.FAILED || isOlder(failures.since(), GRACE))) {
            return health(failures.state(), age(failures.since()), failures.reason());
        }
        return health(State.HEALTHY, Duration.ZERO, "");
    }

    private TaskHealth health(State state, Duration duration, String reason) {
        return new TaskHealth(
                settings.name(),
                settings.subject(),
                state,
                duration,
                reason,
                lastSuccess == NEVER ? Optional.empty() : Optional.of(age(lastSuccess)),
                lastFailure == NEVER ? Optional.empty() : Optional.of(age(lastFailure)),
                settings.isNeededForPods());
    }

    private boolean claimLog(State state) {
        if (state.compareTo(logged) <= 0) {
            return false;
        }
        logged = state;
        lastLog = nanoTime.getAsLong();
        return true;
    }

    private boolean isOlder(long time, Duration limit) {
        return age(time).compareTo(limit) >= 0;
    }

    private Duration age(long time) {
        return Duration.ofNanos(nanoTime.getAsLong() - time);
    }

    private LoggingEventBuilder about(LoggingEventBuilder entry) {
        LoggingEventBuilder named = entry.addKeyValue("task", settings.name());
        return settings.subject().isEmpty() ? named : named.addKeyValue("subject", settings.subject());
    }

    /** Returns one bounded line, because the reason appears in HTTP responses and Node conditions. */
    private static String reason(Throwable failure, boolean isExpected) {
        String message = failure.getMessage();
        String text = (isExpected && message != null ? message : failure.toString()).replaceAll("\\p{Cntrl}+", " ");
        return text.length() <= MAX_REASON_LENGTH ? text : text.substring(0, MAX_REASON_LENGTH) + "...";
    }
}
