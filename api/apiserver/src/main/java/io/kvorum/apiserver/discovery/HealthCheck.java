package io.kvorum.apiserver.discovery;

import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One health check.
 *
 * @param name as in {@code /readyz/NAME}
 * @param need the capability that depends on it
 * @param failure the current failure, or empty when healthy; must not block
 * @param isReasonPublic false to show the failure only at the check's own path, which needs more permissions than the list of checks
 */
public record HealthCheck(String name, Need need, Supplier<Optional<String>> failure, boolean isReasonPublic) {
    /** The capability that a failed check makes unavailable. */
    public enum Need {
        /** If the check fails, neither reads nor writes are served. */
        EVERYTHING,
        /** If the check fails, writes fail, but reads are served. */
        WRITES,
        /** Like {@link #WRITES}, but only readiness depends on it, because the cluster may still have its quorum. */
        OWN_DISK
    }

    public static HealthCheck of(String name, String otherwise, Supplier<Boolean> isWell) {
        return new HealthCheck(name, Need.EVERYTHING, failure(otherwise, isWell), true);
    }

    /** A check that {@code mode=read} skips. */
    public static HealthCheck ofWrites(String name, String otherwise, Supplier<Boolean> isWell) {
        return new HealthCheck(name, Need.WRITES, failure(otherwise, isWell), true);
    }

    /** Omits the datastore's own message, which has paths. */
    public static HealthCheck ofDisk(Supplier<Boolean> isWell) {
        return new HealthCheck(
                "datastore-disk", Need.OWN_DISK, failure("the store cannot write to its disk", isWell), true);
    }

    /** A check that fails while a background task has failed or hangs. */
    public static HealthCheck ofTasks(TaskRegistry tasks) {
        Supplier<Optional<String>> failure = () -> Optional.of(
                        tasks.broken().stream().map(TaskHealth::describe).collect(Collectors.joining("\n")))
                .filter(text -> !text.isEmpty());
        return new HealthCheck("background-tasks", Need.EVERYTHING, failure, false);
    }

    private static Supplier<Optional<String>> failure(String otherwise, Supplier<Boolean> isWell) {
        return () -> isWell.get() ? Optional.empty() : Optional.of(otherwise);
    }
}
