package io.kvorum.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A Deployment's status: counts, and conditions with the reasons {@code kubectl rollout status} reads. Pure functions. */
final class Progress {
    static final String PROGRESSING = "Progressing";
    static final String AVAILABLE = "NewReplicaSetAvailable";
    static final String TIMED_OUT = "ProgressDeadlineExceeded";
    private static final String PAUSED = "DeploymentPaused";
    private static final int NO_DEADLINE = Integer.MAX_VALUE;

    private Progress() {}

    /** Returns a copy of the status that shares the original's list of conditions. */
    static DeploymentStatus status(DeploymentStatus before) {
        DeploymentStatus copy = new DeploymentStatus();
        copy.setObservedGeneration(before.getObservedGeneration());
        copy.setReplicas(before.getReplicas());
        copy.setUpdatedReplicas(before.getUpdatedReplicas());
        copy.setReadyReplicas(before.getReadyReplicas());
        copy.setAvailableReplicas(before.getAvailableReplicas());
        copy.setUnavailableReplicas(before.getUnavailableReplicas());
        copy.setTerminatingReplicas(before.getTerminatingReplicas());
        copy.setCollisionCount(before.getCollisionCount());
        copy.setConditions(before.getConditions());
        return copy;
    }

    static DeploymentStatus before(Deployment deployment) {
        return deployment.getStatus() == null ? new DeploymentStatus() : deployment.getStatus();
    }

    /** Returns the status with current counts, the previous conditions, and an updated Available condition. */
    static DeploymentStatus counted(
            Deployment deployment, Optional<ReplicaSet> current, List<ReplicaSet> all, Instant now) {
        int total = Rollout.running(all);
        int available = Rollout.available(all);
        boolean enough = available >= Rollout.replicas(deployment) - Rollout.maxUnavailable(deployment);
        DeploymentStatus counted = status(before(deployment));
        counted.setObservedGeneration(deployment.getMetadata().getGeneration());
        counted.setReplicas(OptionalFields.omitZero(total));
        counted.setUpdatedReplicas(
                OptionalFields.omitZero(Rollout.running(current.stream().toList())));
        counted.setReadyReplicas(OptionalFields.omitZero(all.stream()
                .mapToInt(set -> set.getStatus() == null
                        ? 0
                        : OptionalFields.or(set.getStatus().getReadyReplicas(), 0))
                .sum()));
        counted.setTerminatingReplicas(all.stream()
                .mapToInt(set -> set.getStatus() == null
                        ? 0
                        : OptionalFields.or(set.getStatus().getTerminatingReplicas(), 0))
                .sum());
        counted.setAvailableReplicas(OptionalFields.omitZero(available));
        counted.setUnavailableReplicas(OptionalFields.omitZero(Math.max(0, Rollout.count(all) - available)));
        return enough
                ? with(
                        counted,
                        "Available",
                        "True",
                        "MinimumReplicasAvailable",
                        "Deployment has minimum availability.",
                        now)
                : with(
                        counted,
                        "Available",
                        "False",
                        "MinimumReplicasUnavailable",
                        "Deployment does not have minimum availability.",
                        now);
    }

    /** Adds the state of the rollout: complete, progressing or past its deadline. */
    static DeploymentStatus judged(
            Deployment deployment, DeploymentStatus counted, Optional<ReplicaSet> current, Instant now) {
        if (!hasDeadline(deployment)) {
            return without(counted, PROGRESSING);
        }
        Optional<DeploymentCondition> known = condition(counted, PROGRESSING);
        boolean wasDone = isEqual(counted.getReplicas(), counted.getUpdatedReplicas())
                && known.filter(condition -> AVAILABLE.equals(condition.getReason()))
                        .isPresent();
        if (wasDone) {
            return counted;
        }
        String what = current.map(set -> "ReplicaSet \"" + set.getMetadata().getName() + "\"")
                .orElse("Deployment \"" + deployment.getMetadata().getName() + "\"");
        if (isComplete(deployment, counted)) {
            return with(counted, PROGRESSING, "True", AVAILABLE, what + " has successfully progressed.", now);
        }
        if (hasProgressed(before(deployment), counted)) {
            return renewed(counted, known, what + " is progressing.", now);
        }
        if (isOutOfTime(deployment, known, now)) {
            return with(counted, PROGRESSING, "False", TIMED_OUT, what + " has timed out progressing.", now);
        }
        return counted;
    }

    /** The status to write if {@code spec.paused} has changed. Resuming restarts the progress deadline. */
    static Optional<DeploymentStatus> pausedOrResumed(Deployment deployment, Instant now) {
        DeploymentStatus status = before(deployment);
        String reason = condition(status, PROGRESSING)
                .map(DeploymentCondition::getReason)
                .orElse("");
        boolean isPaused = OptionalFields.isTrue(deployment.getSpec().getPaused());
        if (!hasDeadline(deployment) || reason.equals(TIMED_OUT) || isPaused == reason.equals(PAUSED)) {
            return Optional.empty();
        }
        return Optional.of(
                isPaused
                        ? with(status, PROGRESSING, "Unknown", PAUSED, "Deployment is paused", now)
                        : with(status, PROGRESSING, "Unknown", "DeploymentResumed", "Deployment is resumed", now));
    }

    /** Returns the time until the progress deadline, if one applies. */
    static Optional<Duration> untilDeadline(Deployment deployment, DeploymentStatus status, Instant now) {
        Optional<DeploymentCondition> known = condition(status, PROGRESSING);
        if (!hasDeadline(deployment)
                || known.isEmpty()
                || isComplete(deployment, status)
                || Arrays.asList(TIMED_OUT, PAUSED, AVAILABLE)
                        .contains(known.get().getReason())) {
            return Optional.empty();
        }
        Instant deadline = OptionalFields.time(known.get().getLastUpdateTime())
                .plusSeconds(OptionalFields.or(deployment.getSpec().getProgressDeadlineSeconds(), 600));
        Duration left = Duration.between(now, deadline);
        return Optional.of(left.isNegative() ? Duration.ofSeconds(1) : left.plusSeconds(1));
    }

    static boolean hasDeadline(Deployment deployment) {
        return OptionalFields.or(deployment.getSpec().getProgressDeadlineSeconds(), NO_DEADLINE) != NO_DEADLINE;
    }

    static boolean isComplete(Deployment deployment, DeploymentStatus status) {
        int wanted = Rollout.replicas(deployment);
        return OptionalFields.or(status.getUpdatedReplicas(), 0) == wanted
                && OptionalFields.or(status.getReplicas(), 0) == wanted
                && OptionalFields.or(status.getAvailableReplicas(), 0) == wanted
                && OptionalFields.or(status.getObservedGeneration(), 0L)
                        >= OptionalFields.or(deployment.getMetadata().getGeneration(), 0L);
    }

    private static boolean hasProgressed(DeploymentStatus before, DeploymentStatus after) {
        int oldBefore = OptionalFields.or(before.getReplicas(), 0) - OptionalFields.or(before.getUpdatedReplicas(), 0);
        int oldAfter = OptionalFields.or(after.getReplicas(), 0) - OptionalFields.or(after.getUpdatedReplicas(), 0);
        return OptionalFields.or(after.getUpdatedReplicas(), 0) > OptionalFields.or(before.getUpdatedReplicas(), 0)
                || oldAfter < oldBefore
                || OptionalFields.or(after.getReadyReplicas(), 0) > OptionalFields.or(before.getReadyReplicas(), 0)
                || OptionalFields.or(after.getAvailableReplicas(), 0)
                        > OptionalFields.or(before.getAvailableReplicas(), 0);
    }

    private static boolean isOutOfTime(Deployment deployment, Optional<DeploymentCondition> known, Instant now) {
        if (known.isEmpty() || AVAILABLE.equals(known.get().getReason())) {
            return false;
        }
        if (TIMED_OUT.equals(known.get().getReason())) {
            return true;
        }
        long seconds = OptionalFields.or(deployment.getSpec().getProgressDeadlineSeconds(), 600);
        return now.isAfter(OptionalFields.time(known.get().getLastUpdateTime()).plusSeconds(seconds));
    }

    private static DeploymentStatus renewed(
            DeploymentStatus status, Optional<DeploymentCondition> known, String message, Instant now) {
        String since = known.filter(condition -> "True".equals(condition.getStatus()))
                .map(DeploymentCondition::getLastTransitionTime)
                .orElse(OptionalFields.text(now));
        return replaced(status, PROGRESSING, condition(PROGRESSING, "True", "ReplicaSetUpdated", message, since, now));
    }

    static Optional<DeploymentCondition> condition(DeploymentStatus status, String type) {
        return status.getConditions().stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst();
    }

    /** Sets a condition, keeping its timestamps if the status and reason are unchanged. */
    static DeploymentStatus with(
            DeploymentStatus status, String type, String value, String reason, String message, Instant now) {
        Optional<DeploymentCondition> known = condition(status, type);
        boolean sameValue =
                known.filter(condition -> value.equals(condition.getStatus())).isPresent();
        if (sameValue && reason.equals(known.get().getReason())) {
            return status;
        }
        String since = sameValue ? known.get().getLastTransitionTime() : OptionalFields.text(now);
        return replaced(status, type, condition(type, value, reason, message, since, now));
    }

    static DeploymentStatus without(DeploymentStatus status, String type) {
        List<DeploymentCondition> rest = new ArrayList<>(status.getConditions());
        rest.removeIf(condition -> type.equals(condition.getType()));
        DeploymentStatus copy = status(status);
        copy.setConditions(rest);
        return copy;
    }

    private static DeploymentStatus replaced(DeploymentStatus status, String type, DeploymentCondition condition) {
        DeploymentStatus copy = without(status, type);
        copy.getConditions().add(condition);
        return copy;
    }

    private static DeploymentCondition condition(
            String type, String value, String reason, String message, String since, Instant now) {
        DeploymentCondition condition = new DeploymentCondition();
        condition.setType(type);
        condition.setStatus(value);
        condition.setReason(reason);
        condition.setMessage(message);
        condition.setLastUpdateTime(OptionalFields.text(now));
        condition.setLastTransitionTime(since);
        return condition;
    }

    private static boolean isEqual(Integer one, Integer other) {
        return OptionalFields.or(one, 0) == OptionalFields.or(other, 0);
    }
}
