package io.kvorum.drbd;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.Backoff;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a copy's changes of the host, and keeps the last failure and a backoff for each kind. Used by the copy's worker only. */
final class Operations {
    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(30));
    /** A failure that has not recurred for this time is of an operation that is no longer needed. */
    private static final Duration FORGOTTEN = Duration.ofSeconds(15);

    /** A change of the host. */
    interface Operation {
        void run() throws IOException;
    }

    private record Failure(String message, int count, long retryNanos) {}

    private final String volume;
    private final Runnable onCompletion;
    private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();
    private volatile boolean isBusy;

    Operations(String volume, Runnable onCompletion) {
        this.volume = volume;
        this.onCompletion = onCompletion;
    }

    boolean isBusy() {
        return isBusy;
    }

    boolean isDue(String name) {
        Failure failure = failures.get(name);
        return failure == null || System.nanoTime() - failure.retryNanos() >= 0;
    }

    /** Returns a repeated failure; empty if there is none. */
    String problem() {
        failures.values()
                .removeIf(failure -> !isBusy && System.nanoTime() - failure.retryNanos() > FORGOTTEN.toNanos());
        return failures.values().stream()
                .filter(failure -> failure.count() > 2)
                .map(Failure::message)
                .findFirst()
                .orElse("");
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    /** Returns false if the operation failed or is in its backoff. */
    boolean run(String name, Operation operation) {
        if (!isDue(name)) {
            return false;
        }
        try {
            operation.run();
            failures.remove(name);
            onCompletion.run();
            return true;
        } catch (IOException | UncheckedIOException | EnvironmentFailed e) {
            int count =
                    Optional.ofNullable(failures.get(name)).map(Failure::count).orElse(0) + 1;
            String message = name + " failed: " + e.getMessage();
            failures.put(
                    name,
                    new Failure(
                            message,
                            count,
                            System.nanoTime() + BACKOFF.after(count).toNanos()));
            (count == 1 ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("volume", volume)
                    .addKeyValue("reason", message)
                    .log("failed to change a copy of a replicated volume");
            return false;
        }
    }

    /** Runs an operation that blocks while the device is frozen on another thread, because only the worker can resume the device. */
    void start(String name, Operation operation) {
        if (isBusy || !isDue(name)) {
            return;
        }
        isBusy = true;
        Threads.start("volume-operation", () -> {
            try {
                run(name, operation);
            } finally {
                isBusy = false;
                onCompletion.run();
            }
        });
    }
}
