package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import io.kvorum.controllers.OptionalFields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The counts of a Job's finished pods. Each pod is counted exactly once: its UID is recorded as uncounted, then its finalizer is
 * removed, then the UID is replaced by an increment of the count. Immutable.
 */
record PodCounts(
        int succeeded,
        int failed,
        Set<String> uncountedSucceeded,
        Set<String> uncountedFailed,
        NavigableSet<Integer> completedIndexes,
        NavigableSet<Integer> failedIndexes) {

    static PodCounts of(Job job) {
        JobStatus status = Jobs.status(job);
        UncountedTerminatedPods uncounted = status.getUncountedTerminatedPods();
        return new PodCounts(
                OptionalFields.or(status.getSucceeded(), 0),
                OptionalFields.or(status.getFailed(), 0),
                new LinkedHashSet<>(uncounted == null ? List.of() : uncounted.getSucceeded()),
                new LinkedHashSet<>(uncounted == null ? List.of() : uncounted.getFailed()),
                inRange(job, status.getCompletedIndexes()),
                inRange(job, status.getFailedIndexes()));
    }

    /** Returns the indexes that are below the Job's completions, because the completions of an Indexed Job may have been lowered. */
    private static NavigableSet<Integer> inRange(Job job, @Nullable String indexes) {
        return Indexes.parse(indexes).headSet(Jobs.completions(job).orElse(0), false);
    }

    /** Adds the finished pods that are not recorded yet. */
    PodCounts noting(Job job, List<Pod> pods, IndexFailures failures) {
        Set<String> newlySucceeded = new LinkedHashSet<>(uncountedSucceeded);
        NavigableSet<Integer> indexes = new TreeSet<>(completedIndexes);
        List<Pod> open = pods.stream()
                .filter(pod ->
                        Jobs.isTracked(pod) && !isUncounted(pod.getMetadata().getUid()))
                .toList();
        for (Pod pod : open) {
            if (Jobs.isSucceeded(pod)) {
                if (!Jobs.isIndexed(job)) {
                    newlySucceeded.add(pod.getMetadata().getUid());
                } else {
                    Jobs.index(job, pod).ifPresent(indexes::add);
                }
            }
        }
        NavigableSet<Integer> failedForGood = new TreeSet<>(failedIndexes);
        failedForGood.addAll(failures.exhausted());
        failedForGood.removeAll(indexes);
        int total = Jobs.isIndexed(job) ? indexes.size() : succeeded;
        PodCounts noted = new PodCounts(total, failed, newlySucceeded, uncountedFailed, indexes, failedForGood);
        return noted.failingAll(
                job,
                open.stream()
                        .filter(pod -> Jobs.isFailed(job, pod) && !failures.isNeeded(pod, noted))
                        .toList());
    }

    /** Adds each of these pods as failed, unless it succeeded, its index is out of range, or the failure policy ignores it. */
    PodCounts failingAll(Job job, List<Pod> pods) {
        Set<String> newlyFailed = new LinkedHashSet<>(uncountedFailed);
        pods.stream()
                .filter(pod -> !Jobs.isSucceeded(pod)
                        && (!Jobs.isIndexed(job) || Jobs.index(job, pod).isPresent()))
                .filter(pod -> !FailurePolicy.on(job, pod).is("Ignore"))
                .forEach(pod -> newlyFailed.add(pod.getMetadata().getUid()));
        return new PodCounts(succeeded, failed, uncountedSucceeded, newlyFailed, completedIndexes, failedIndexes);
    }

    /** Moves into the counts the UIDs of pods that no longer have the finalizer or no longer exist. */
    PodCounts settled(Set<String> stillTracked) {
        Set<String> openSucceeded = new LinkedHashSet<>(uncountedSucceeded);
        openSucceeded.retainAll(stillTracked);
        Set<String> openFailed = new LinkedHashSet<>(uncountedFailed);
        openFailed.retainAll(stillTracked);
        return new PodCounts(
                succeeded + uncountedSucceeded.size() - openSucceeded.size(),
                failed + uncountedFailed.size() - openFailed.size(),
                openSucceeded,
                openFailed,
                completedIndexes,
                failedIndexes);
    }

    boolean isUncounted(String uid) {
        return uncountedSucceeded.contains(uid) || uncountedFailed.contains(uid);
    }

    int allSucceeded() {
        return succeeded + uncountedSucceeded.size();
    }

    int allFailed() {
        return failed + uncountedFailed.size();
    }

    JobStatus into(Job job, JobStatus status) {
        return new JobStatusBuilder(status)
                .withSucceeded(OptionalFields.omitZero(succeeded))
                .withFailed(OptionalFields.omitZero(failed))
                .withCompletedIndexes(completedIndexes.isEmpty() ? null : Indexes.format(completedIndexes))
                .withFailedIndexes(
                        job.getSpec().getBackoffLimitPerIndex() == null ? null : Indexes.format(failedIndexes))
                .withNewUncountedTerminatedPods()
                .withSucceeded(new ArrayList<>(uncountedSucceeded))
                .withFailed(new ArrayList<>(uncountedFailed))
                .endUncountedTerminatedPods()
                .build();
    }
}
