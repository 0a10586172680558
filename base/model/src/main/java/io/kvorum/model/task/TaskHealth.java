package io.kvorum.model.task;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * The health of a background task at one moment. Times are monotonic, so they are given as ages.
 *
 * @param subject the object that this instance works on, if several tasks have the same name; otherwise empty
 * @param duration how long the task has been failing or hanging; zero if it is healthy
 * @param reason the cause of a state other than {@code HEALTHY}; otherwise empty
 * @param isNeededForPods true if the node cannot run pods without this task
 */
public record TaskHealth(
        String name,
        String subject,
        State state,
        Duration duration,
        String reason,
        Optional<Duration> sinceSuccess,
        Optional<Duration> sinceFailure,
        boolean isNeededForPods) {

    /** The states, from the best to the worst. */
    public enum State {
        HEALTHY,
        /** The last runs failed for a reason that the task expects, such as a datastore without a quorum. */
        RETRYING,
        /** The last run threw an exception that the task does not expect. */
        FAILED,
        /** The current run has exceeded its deadline. */
        HUNG
    }

    /** Returns true if the task failed or hangs, as opposed to waiting for its environment. */
    public boolean isBroken() {
        return state == State.FAILED || state == State.HUNG;
    }

    /** Returns one line for operators, such as {@code runtime-relist: failed for 12s: java.lang.IllegalStateException}. */
    public String describe() {
        String task = subject.isEmpty() ? name : "%s (%s)".formatted(name, subject);
        return state == State.HEALTHY
                ? task + ": healthy"
                : "%s: %s for %ds: %s"
                        .formatted(task, state.name().toLowerCase(Locale.ROOT), duration.toSeconds(), reason);
    }
}
