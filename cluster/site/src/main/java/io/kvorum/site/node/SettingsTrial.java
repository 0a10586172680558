package io.kvorum.site.node;

import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The site settings that a node tries. They exist only in this process, which restarts the node within itself, so a crash or a power loss
 * reverts them. Thread-safe.
 */
public final class SettingsTrial {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Consumer<String> restart;

    /** This and the following fields are guarded by this object. */
    private String rollout = "";

    private Optional<Map<String, List<String>>> values = Optional.empty();
    private Optional<String> failure = Optional.empty();
    private @Nullable BackgroundTask deadline;
    private long healthyNanos;

    /** @param restart restarts the node for the given reason, and must not block */
    public SettingsTrial(Consumer<String> restart) {
        this.restart = restart;
    }

    /** Returns the values that replace the stored ones. */
    public synchronized Optional<Map<String, List<String>>> values() {
        return values;
    }

    synchronized void start(String id, Map<String, List<String>> tried) {
        rollout = id;
        values = Optional.of(tried);
        failure = Optional.empty();
        healthyNanos = System.nanoTime();
        deadline = BackgroundTask.named("settings-trial")
                .every(Duration.ofSeconds(10))
                .start(this::checkDeadline);
        restart.accept("the site's settings have changed");
    }

    /** Call it while the node is healthy and reaches the datastore. */
    synchronized void noteHealthy() {
        healthyNanos = System.nanoTime();
    }

    private synchronized void checkDeadline() {
        if (System.nanoTime() - healthyNanos > LIMIT.toNanos()) {
            revert("it was not healthy for %d minutes".formatted(LIMIT.toMinutes()));
        }
    }

    /** Restarts the node with the stored settings, if it tries others. */
    public synchronized void revert(String reason) {
        if (values.isPresent()) {
            failure = Optional.of(reason);
            restart.accept("returning to the previous site settings, because " + reason);
            end();
        }
    }

    synchronized void end() {
        values = Optional.empty();
        Optional.ofNullable(deadline).ifPresent(BackgroundTask::cancel);
    }

    synchronized boolean isOf(String id) {
        return rollout.equals(id) && values.isPresent();
    }

    synchronized Optional<String> failure(String id) {
        return failure.filter(_ -> rollout.equals(id));
    }
}
