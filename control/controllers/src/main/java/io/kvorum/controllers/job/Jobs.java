package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobConditionBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.OptionalFields;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Reads a Job's spec and the Job-related metadata of its pods. Stateless. */
final class Jobs {
    static final String FINALIZER = "batch.kubernetes.io/job-tracking";
    static final String INDEX = "batch.kubernetes.io/job-completion-index";

    private Jobs() {}

    static int parallelism(Job job) {
        return OptionalFields.or(job.getSpec().getParallelism(), 1);
    }

    static OptionalInt completions(Job job) {
        Integer wanted = job.getSpec().getCompletions();
        return wanted == null ? OptionalInt.empty() : OptionalInt.of(wanted);
    }

    static boolean isIndexed(Job job) {
        return "Indexed".equals(job.getSpec().getCompletionMode());
    }

    static boolean isSuspended(Job job) {
        return OptionalFields.isTrue(job.getSpec().getSuspend());
    }

    static JobStatus status(Job job) {
        return job.getStatus() == null ? new JobStatus() : job.getStatus();
    }

    /** Returns true if the Job is Complete or Failed. */
    static boolean isFinished(Job job) {
        return isTrue(status(job), "Complete") || isTrue(status(job), "Failed");
    }

    /** Returns true if the Job is neither finished nor being deleted. */
    static boolean isRunning(Job job) {
        return !isFinished(job) && job.getMetadata().getDeletionTimestamp() == null;
    }

    static boolean isManagedHere(Job job) {
        String manager = job.getSpec().getManagedBy();
        return manager == null || manager.equals("kubernetes.io/job-controller");
    }

    static boolean replacesOnlyFailedPods(Job job) {
        return "Failed".equals(job.getSpec().getPodReplacementPolicy())
                || job.getSpec().getPodFailurePolicy() != null;
    }

    /** The time at which {@code activeDeadlineSeconds} expire. */
    static Optional<Instant> deadline(Job job, JobStatus status) {
        Long seconds = job.getSpec().getActiveDeadlineSeconds();
        return seconds == null || status.getStartTime() == null || isSuspended(job)
                ? Optional.empty()
                : Optional.of(
                        OptionalFields.time(status.getStartTime()).plusSeconds(Math.min(seconds, Integer.MAX_VALUE)));
    }

    static boolean isTrue(JobStatus status, String type) {
        return condition(status, type)
                .filter(condition -> "True".equals(condition.getStatus()))
                .isPresent();
    }

    static Optional<JobCondition> condition(JobStatus status, String type) {
        return status.getConditions().stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst();
    }

    static JobStatus with(JobStatus status, String type, String value, String reason, String message, Instant now) {
        Optional<JobCondition> known = condition(status, type);
        if (known.filter(condition -> value.equals(condition.getStatus())
                        && reason.equals(OptionalFields.or(condition.getReason(), "")))
                .isPresent()) {
            return status;
        }
        List<JobCondition> all = new ArrayList<>(status.getConditions());
        int position = known.map(all::indexOf).orElse(all.size());
        known.ifPresent(all::remove);
        all.add(
                position,
                new JobConditionBuilder()
                        .withType(type)
                        .withStatus(value)
                        .withReason(reason)
                        .withMessage(message)
                        .withLastProbeTime(OptionalFields.text(now))
                        .withLastTransitionTime(OptionalFields.text(now))
                        .build());
        return new JobStatusBuilder(status).withConditions(all).build();
    }

    /** Returns the pod's completion index; empty if the pod has no index below the Job's completions. */
    static OptionalInt index(Job job, Pod pod) {
        String text = OptionalFields.or(pod.getMetadata().getAnnotations()).get(INDEX);
        try {
            int index = text == null ? -1 : Integer.parseInt(text);
            return index >= 0 && index < completions(job).orElse(0) ? OptionalInt.of(index) : OptionalInt.empty();
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    static boolean isTracked(Pod pod) {
        return pod.getMetadata().getFinalizers().contains(FINALIZER);
    }

    /** Removes the tracking finalizer. */
    static void release(ObjectApi api, Pod pod) {
        api.change(
                pod,
                live -> new PodBuilder(live)
                        .editMetadata()
                        .removeFromFinalizers(FINALIZER)
                        .endMetadata()
                        .build());
    }

    /** Returns true if the controller deleted the pod after removing its finalizer, so that it neither succeeded nor failed. */
    static boolean isGivenUp(Pod pod) {
        return PodState.isDeleting(pod) && !isTracked(pod);
    }

    static boolean isSucceeded(Pod pod) {
        return PodState.phase(pod).equals("Succeeded");
    }

    /** Returns true if the pod counts as failed. A terminating pod also counts, unless the Job waits for the pod's final phase. */
    static boolean isFailed(Job job, Pod pod) {
        return PodState.phase(pod).equals("Failed")
                || (PodState.isDeleting(pod) && !isSucceeded(pod) && !replacesOnlyFailedPods(job));
    }

    /** Returns the number of container restarts of a running pod. */
    static int restarts(Pod pod) {
        if (pod.getStatus() == null || PodState.isFinished(pod)) {
            return 0;
        }
        int sum = 0;
        for (ContainerStatus container : pod.getStatus().getContainerStatuses()) {
            sum += OptionalFields.or(container.getRestartCount(), 0);
        }
        for (ContainerStatus container : pod.getStatus().getInitContainerStatuses()) {
            sum += OptionalFields.or(container.getRestartCount(), 0);
        }
        return sum;
    }

    /**
     * Returns the time at which the pod's last container ended, or else the time at which the pod was deleted, became unready or was
     * created.
     */
    static Instant finishedAt(Pod pod) {
        ObjectMeta metadata = pod.getMetadata();
        return containersEnd(pod)
                .or(() -> Optional.ofNullable(metadata.getDeletionTimestamp())
                        .map(time -> OptionalFields.time(time)
                                .minusSeconds(OptionalFields.or(metadata.getDeletionGracePeriodSeconds(), 0L))))
                .or(() -> PodState.condition(pod, "Ready")
                        .filter(ready -> "False".equals(ready.getStatus()))
                        .map(PodCondition::getLastTransitionTime)
                        .map(OptionalFields::time))
                .orElseGet(() -> OptionalFields.time(metadata.getCreationTimestamp()));
    }

    private static Optional<Instant> containersEnd(Pod pod) {
        List<ContainerStatus> containers =
                pod.getStatus() == null ? List.of() : pod.getStatus().getContainerStatuses();
        if (containers.isEmpty()
                || containers.stream().anyMatch(container -> end(container).isEmpty())) {
            return Optional.empty();
        }
        return Stream.concat(containers.stream(), pod.getStatus().getInitContainerStatuses().stream())
                .flatMap(container -> end(container).stream())
                .max(Instant::compareTo);
    }

    private static Optional<Instant> end(ContainerStatus container) {
        return Optional.ofNullable(container.getState())
                .map(ContainerState::getTerminated)
                .map(ContainerStateTerminated::getFinishedAt)
                .map(OptionalFields::time);
    }
}
