package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.PodControl;
import io.kvorum.controllers.ScaleDownOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One reconciliation of one Job. Not thread-safe. */
final class JobSync {
    /**
     * The maximum number of free indexes to list, which is the highest parallelism of an Indexed Job. Such a Job may have 2 billion
     * completions.
     */
    private static final int MAX_FREE_INDEXES = 100_000;

    private static final int BURST = 500;

    private final PodControl podControl;
    private final ControllerContext context;
    private final JobState memory;
    private final List<Pod> mine;
    private final List<Pod> active;
    private final List<Pod> terminating;
    private final Instant now;
    private final IndexFailures failures;
    private Job job;
    private JobStatus status;

    JobSync(PodControl podControl, JobState memory, Job job, List<Pod> mine) {
        this.podControl = podControl;
        this.context = podControl.context();
        this.memory = memory;
        this.job = job;
        this.mine = mine;
        this.active = mine.stream().filter(PodState::isActive).toList();
        this.terminating = mine.stream()
                .filter(pod -> PodState.isDeleting(pod) && !PodState.isFinished(pod))
                .toList();
        this.now = context.clock().instant();
        this.failures = IndexFailures.of(job, mine);
        this.status = Jobs.status(job);
    }

    Result run() {
        if (job.getMetadata().getDeletionTimestamp() != null) {
            report(PodCounts.of(job)); // its pods lose their finalizers, so those that end are not counted
            return Result.done();
        }
        if (status.getStartTime() == null && !Jobs.isSuspended(job)) {
            setStartTime(OptionalFields.text(now));
        }
        List<Pod> tracked = memory.tracked(mine);
        PodCounts noted = PodCounts.of(job).noting(job, tracked, failures);
        Optional<JobOutcome> outcome = JobOutcome.of(new JobOutcome.Evidence(job, status, noted, mine, now));
        if (outcome.isPresent()) {
            return end(outcome.get(), noted, tracked);
        }
        PodCounts counts = count(noted, tracked, pod -> isCountable(pod, noted));
        try {
            return Jobs.isSuspended(job) ? suspend() : work(counts);
        } finally {
            report(counts);
        }
    }

    private boolean isCountable(Pod pod, PodCounts noted) {
        return noted.isUncounted(pod.getMetadata().getUid())
                || Jobs.isSucceeded(pod)
                || (Jobs.isFailed(job, pod) && !failures.isNeeded(pod, noted));
    }

    /**
     * Counts the finished pods. Writes their UIDs to the status before removing their finalizers, so that a crash between the two steps
     * counts no pod twice.
     */
    private PodCounts count(PodCounts noted, List<Pod> tracked, Predicate<Pod> isCountable) {
        List<Pod> countable = tracked.stream()
                .filter(isCountable)
                .sorted(Comparator.comparing(Jobs::finishedAt))
                .toList();
        if (!countable.isEmpty()) {
            report(noted);
        }
        for (Pod pod : countable) {
            removeFinalizer(pod);
            memory.recordEnd(pod);
        }
        return noted.settled(tracked.stream()
                .filter(isCountable.negate())
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet()));
    }

    /** Sets the interim condition and deletes the active pods. The final condition follows once they have terminated. */
    private Result end(JobOutcome outcome, PodCounts noted, List<Pod> tracked) {
        setCondition(outcome.isSuccess() ? "SuccessCriteriaMet" : "FailureTarget", outcome);
        PodCounts counts = count(outcome.isSuccess() ? noted : noted.failingAll(job, tracked), tracked, _ -> true);
        podControl.deleteAll(job, active);
        if (!active.isEmpty() || !terminating.isEmpty()) {
            report(counts);
            return Result.done();
        }
        if (status.getStartTime() == null) {
            setStartTime(OptionalFields.text(now));
        }
        setCondition(outcome.isSuccess() ? "Complete" : "Failed", outcome);
        if (outcome.isSuccess()) {
            status = new JobStatusBuilder(status)
                    .withCompletionTime(OptionalFields.text(now))
                    .build();
        }
        report(counts);
        if (!outcome.isSuccess()) {
            context.events().warning(job, outcome.reason(), outcome.message());
            return Result.done();
        }
        if (counts.succeeded() > Jobs.completions(job).orElse(Integer.MAX_VALUE)) {
            context.events()
                    .warning(
                            job,
                            "TooManySucceededPods",
                            "Too many succeeded pods running after completion count reached");
        }
        context.events().normal(job, "Completed", "Job completed");
        return Result.done();
    }

    private void setCondition(String type, JobOutcome outcome) {
        status = Jobs.with(status, type, "True", outcome.reason(), outcome.message(), now);
    }

    private void setStartTime(@Nullable String time) {
        status = new JobStatusBuilder(status).withStartTime(time).build();
    }

    private Result suspend() {
        discard(active);
        if (!Jobs.isTrue(status, "Suspended")) {
            status = Jobs.with(status, "Suspended", "True", "JobSuspended", "Job suspended", now);
            context.events().normal(job, "Suspended", "Job suspended");
        }
        setStartTime(null);
        return Result.done();
    }

    private Result work(PodCounts counts) {
        if (Jobs.isTrue(status, "Suspended")) {
            status = Jobs.with(status, "Suspended", "False", "JobResumed", "Job resumed", now);
            setStartTime(OptionalFields.text(now));
            context.events().normal(job, "Resumed", "Job resumed");
        }
        int wanted = wantedActive(counts);
        List<Pod> excess = excess(wanted);
        discard(excess);
        int missing = wanted - active.size() - awaited().size();
        Optional<Instant> retry =
                excess.isEmpty() && missing > 0 ? create(Math.min(missing, BURST), counts) : Optional.empty();
        return Stream.concat(retry.stream(), Jobs.deadline(job, status).stream())
                .min(Instant::compareTo)
                .map(at -> Result.again(Duration.between(now, at)))
                .orElse(Result.done());
    }

    private int wantedActive(PodCounts counts) {
        int parallel = Jobs.parallelism(job);
        if (Jobs.completions(job).isEmpty()) {
            return counts.allSucceeded() > 0 ? active.size() : parallel;
        }
        return Math.clamp(Jobs.completions(job).getAsInt() - counts.allSucceeded(), 0, parallel);
    }

    /**
     * Returns the active pods to delete: those whose index is out of range or duplicates that of a preferred pod, and those that exceed
     * the wanted number.
     */
    private List<Pod> excess(int wanted) {
        List<Pod> excess = new ArrayList<>();
        Set<Integer> indexes = new HashSet<>();
        int kept = 0;
        for (Pod pod : ScaleDownOrder.leastWantedFirst(active, List.of()).reversed()) {
            boolean isValid =
                    !Jobs.isIndexed(job) || Jobs.index(job, pod).stream().anyMatch(indexes::add);
            if (isValid && kept < wanted) {
                kept++;
            } else {
                excess.add(pod);
            }
        }
        return excess;
    }

    /** Terminating pods that are replaced only once they have failed. */
    private List<Pod> awaited() {
        return Jobs.replacesOnlyFailedPods(job) ? terminating : List.of();
    }

    /** Creates up to {@code count} pods. Returns the end of the back-off if a back-off prevents the creation of a pod. */
    private Optional<Instant> create(int count, PodCounts counts) {
        if (job.getSpec().getBackoffLimitPerIndex() == null
                && memory.backoffEnd().isAfter(now)) {
            return Optional.of(memory.backoffEnd());
        }
        if (!Jobs.isIndexed(job)) {
            podControl.createAll(
                    job,
                    IntStream.range(0, count).mapToObj(_ -> JobPods.any(job)).toList());
            return Optional.empty();
        }
        List<Integer> free = freeIndexes(counts);
        podControl.createAll(
                job,
                free.stream()
                        .filter(index -> !failures.backoffEnd(index).isAfter(now))
                        .limit(count)
                        .map(index -> JobPods.indexed(job, index, failures.annotations(index)))
                        .toList());
        return free.stream().map(failures::backoffEnd).filter(now::isBefore).min(Instant::compareTo);
    }

    /** Indexes that are not finished and have no pod. */
    private List<Integer> freeIndexes(PodCounts counts) {
        Set<Integer> taken = new HashSet<>(counts.completedIndexes());
        taken.addAll(counts.failedIndexes());
        Stream.concat(active.stream(), awaited().stream())
                .forEach(pod -> Jobs.index(job, pod).ifPresent(taken::add));
        return IntStream.range(0, Jobs.completions(job).orElse(0))
                .filter(index -> !taken.contains(index))
                .limit(MAX_FREE_INDEXES)
                .boxed()
                .toList();
    }

    /** Removes the tracking finalizer from the pods and deletes them, so that they count neither as succeeded nor as failed. */
    private void discard(List<Pod> unwanted) {
        for (Pod pod : unwanted) {
            removeFinalizer(pod);
            podControl.delete(job, pod);
        }
    }

    private void removeFinalizer(Pod pod) {
        Jobs.release(context.api(), pod);
        memory.recordRelease(pod);
    }

    /**
     * Writes the Job's status if it has changed. The API server rejects the write if this copy of the Job is stale, which prevents
     * counting a pod twice.
     */
    private void report(PodCounts counts) {
        JobStatus wanted = new JobStatusBuilder(counts.into(job, status))
                .withActive(OptionalFields.omitZero(active.size()))
                .withReady((int) active.stream().filter(PodState::isReady).count())
                .withTerminating(terminating.size())
                .build();
        if (!wanted.equals(Jobs.status(job))) {
            job = context.api()
                    .updateStatus(new JobBuilder(job).withStatus(wanted).build());
            memory.recordWrite(job);
            status = Jobs.status(job);
        }
    }
}
