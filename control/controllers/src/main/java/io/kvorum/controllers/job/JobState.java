package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.objects.PodState;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The state of a running Job that the informers do not show, or not yet. One thread per Job. */
final class JobState {
    static final Backoff POD_BACKOFF = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private final String uid;

    /** Pods whose finalizer is removed, although the informer still shows it. */
    private final Set<String> released = new HashSet<>();

    private long writtenVersion;
    private int failuresSinceSuccess;
    private Instant lastFailure = Instant.EPOCH;

    /** Restores the back-off from the pods that an earlier leader counted. */
    JobState(Job job, List<Pod> pods) {
        this.uid = job.getMetadata().getUid();
        pods.stream()
                .filter(pod -> PodState.isFinished(pod) && !Jobs.isTracked(pod) && !Jobs.isGivenUp(pod))
                .sorted(Comparator.comparing(Jobs::finishedAt))
                .forEach(this::recordEnd);
    }

    boolean isOf(Job job) {
        return uid.equals(job.getMetadata().getUid());
    }

    /** Returns true if this copy of the Job predates the latest status write, so that its counts lack pods that are already counted. */
    boolean isStale(Job job) {
        return version(job) < writtenVersion;
    }

    void recordWrite(Job job) {
        writtenVersion = version(job);
    }

    private static long version(Job job) {
        return Long.parseLong(job.getMetadata().getResourceVersion());
    }

    /** The pods that still have the tracking finalizer. */
    List<Pod> tracked(List<Pod> pods) {
        List<Pod> tracked = pods.stream().filter(Jobs::isTracked).toList();
        released.retainAll(
                tracked.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet()));
        return tracked.stream()
                .filter(pod -> !released.contains(pod.getMetadata().getUid()))
                .toList();
    }

    void recordRelease(Pod pod) {
        released.add(pod.getMetadata().getUid());
    }

    /** Records a finished pod for the back-off. A failure extends the back-off even if the pod failure policy ignores that failure. */
    void recordEnd(Pod pod) {
        failuresSinceSuccess = Jobs.isSucceeded(pod) ? 0 : failuresSinceSuccess + 1;
        lastFailure = Jobs.isSucceeded(pod) ? Instant.EPOCH : Jobs.finishedAt(pod);
    }

    /** The earliest time at which to create another pod. */
    Instant backoffEnd() {
        return lastFailure.plus(POD_BACKOFF.after(failuresSinceSuccess));
    }
}
