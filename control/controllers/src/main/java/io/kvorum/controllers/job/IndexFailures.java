package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.OptionalFields;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The failure count of each index of a Job with {@code backoffLimitPerIndex}; empty for other Jobs. Each pod records the number of
 * earlier failures, so the last failed pod must be kept until its replacement exists. Immutable.
 */
record IndexFailures(Job job, Map<Integer, Pod> latest, NavigableSet<Integer> running) {
    private static final String COUNT = "batch.kubernetes.io/job-index-failure-count";
    private static final String IGNORED_COUNT = "batch.kubernetes.io/job-index-ignored-failure-count";

    static IndexFailures of(Job job, List<Pod> pods) {
        Map<Integer, Pod> latest = new TreeMap<>();
        NavigableSet<Integer> running = new TreeSet<>();
        if (job.getSpec().getBackoffLimitPerIndex() != null) {
            Comparator<Pod> later =
                    Comparator.comparingInt(IndexFailures::attempt).thenComparing(Jobs::finishedAt);
            for (Pod pod : pods) {
                int index = Jobs.index(job, pod).orElse(-1);
                if (PodState.isActive(pod)) {
                    running.add(index);
                } else if (index >= 0 && Jobs.isFailed(job, pod) && !Jobs.isGivenUp(pod)) {
                    latest.merge(index, pod, (one, other) -> later.compare(one, other) >= 0 ? one : other);
                }
            }
        }
        return new IndexFailures(job, latest, running);
    }

    /** The failures of the pod's index that count against the limit, including this pod's. */
    private static int failures(Job job, Pod pod) {
        return annotation(pod, COUNT) + (FailurePolicy.on(job, pod).is("Ignore") ? 0 : 1);
    }

    /** Returns the pod's attempt number, which is 1 for the first pod of an index. */
    private static int attempt(Pod pod) {
        return annotation(pod, COUNT) + annotation(pod, IGNORED_COUNT) + 1;
    }

    private static int annotation(Pod pod, String name) {
        String text = OptionalFields.or(pod.getMetadata().getAnnotations()).getOrDefault(name, "0");
        return text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    }

    /** The annotations of the next pod of this index. */
    Map<String, String> annotations(int index) {
        if (job.getSpec().getBackoffLimitPerIndex() == null) {
            return Map.of();
        }
        Pod last = latest.get(index);
        int counted = last == null ? 0 : failures(job, last);
        int ignored = last == null ? 0 : attempt(last) - counted;
        return ignored == 0
                ? Map.of(COUNT, Integer.toString(counted))
                : Map.of(COUNT, Integer.toString(counted), IGNORED_COUNT, Integer.toString(ignored));
    }

    /** Returns the failed indexes that will not be retried. */
    NavigableSet<Integer> exhausted() {
        int limit = OptionalFields.or(job.getSpec().getBackoffLimitPerIndex(), Integer.MAX_VALUE);
        NavigableSet<Integer> exhausted = new TreeSet<>();
        latest.forEach((index, pod) -> {
            if (failures(job, pod) > limit || FailurePolicy.on(job, pod).is("FailIndex")) {
                exhausted.add(index);
            }
        });
        return exhausted;
    }

    /** Returns true if only this pod records how often its index has failed. */
    boolean isNeeded(Pod pod, PodCounts tally) {
        int index = Jobs.index(job, pod).orElse(-1);
        Pod last = latest.get(index);
        return last != null
                && last.getMetadata().getUid().equals(pod.getMetadata().getUid())
                && !running.contains(index)
                && !tally.completedIndexes().contains(index)
                && !tally.failedIndexes().contains(index);
    }

    /** The earliest time at which to create the next pod of this index. */
    Instant backoffEnd(int index) {
        Pod last = latest.get(index);
        return last == null ? Instant.EPOCH : Jobs.finishedAt(last).plus(JobState.POD_BACKOFF.after(attempt(last)));
    }
}
