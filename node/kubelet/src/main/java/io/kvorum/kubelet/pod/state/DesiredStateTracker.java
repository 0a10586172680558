package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Determines whether one pod should run or terminate, and why. {@link #evict}, {@link #shutDown} and {@link #delete} are thread-safe;
 * only the pod worker's thread calls the other methods.
 */
public final class DesiredStateTracker {
    /** The grace period and reason of an eviction. */
    private record Eviction(Duration grace, PodStatusGenerator.Ending why) {}

    /**
     * A termination for node shutdown.
     *
     * @param failsPod false if the pod should start again after the reboot
     */
    private record Shutdown(Duration grace, Instant since, boolean failsPod) {}

    private final PodEvents events;
    private volatile Optional<Shutdown> shutdown = Optional.empty();
    private volatile Optional<Eviction> eviction = Optional.empty();
    private volatile boolean isDeleted;
    private Optional<Instant> deletionSeenAt = Optional.empty();
    private Optional<PodStatusGenerator.Ending> ending = Optional.empty();

    public DesiredStateTracker(PodEvents events) {
        this.events = events;
    }

    /** Returns false if the pod is already terminating. */
    public boolean evict(Pod desired, Duration grace, PodStatusGenerator.Ending why) {
        if (isDeleted
                || eviction.isPresent()
                || desired.getMetadata().getDeletionTimestamp() != null
                || PodPhase.isOverInApi(desired)) {
            return false;
        }
        eviction = Optional.of(new Eviction(grace, why));
        return true;
    }

    public void shutDown(Duration grace, Instant now, boolean failsPod) {
        shutdown = Optional.of(new Shutdown(grace, now, failsPod));
    }

    public boolean isShuttingDown() {
        return shutdown.isPresent();
    }

    /** Signals that the pod's API object was deleted. */
    public void delete() {
        isDeleted = true;
    }

    public boolean isDeleted() {
        return isDeleted;
    }

    /** The reason why the kubelet terminated the pod, if it did. */
    public Optional<PodStatusGenerator.Ending> ending() {
        return ending;
    }

    /** The pod's desired state at this time. */
    public DesiredState at(Pod pod, Instant now) {
        DesiredState intent = whileHostRuns(pod, now);
        return shutdown.map(host -> atShutdown(pod, host)).orElse(intent);
    }

    /**
     * Returns the pod's desired state during a host shutdown. Even a pod that is being deleted or evicted is only stopped; its cleanup
     * follows after the next boot.
     */
    private DesiredState atShutdown(Pod pod, Shutdown host) {
        if (host.failsPod() && ending.isEmpty() && !PodPhase.isOverInApi(pod)) {
            ending = Optional.of(PodStatusGenerator.Ending.NODE_SHUTDOWN);
        }
        Duration own = PodPlan.graceOf(pod);
        return new DesiredState.Finish(own.compareTo(host.grace()) < 0 ? own : host.grace(), host.since());
    }

    private DesiredState whileHostRuns(Pod pod, Instant now) {
        if (isDeleted || pod.getMetadata().getDeletionTimestamp() != null) {
            Duration grace = Optional.ofNullable(pod.getMetadata().getDeletionGracePeriodSeconds())
                    .map(Duration::ofSeconds)
                    .orElseGet(() -> PodPlan.graceOf(pod));
            return new DesiredState.Delete(grace, deletedAt(pod, grace, now));
        }
        PodStatus status = pod.getStatus();
        boolean over = PodPhase.isOverInApi(pod);
        if (over && ending.isEmpty() && status.getReason() != null && "Failed".equals(status.getPhase())) {
            ending = Optional.of(new PodStatusGenerator.Ending(
                    status.getReason(), Optional.ofNullable(status.getMessage()).orElse("")));
        }
        if (ending.isEmpty() && !over && eviction.isPresent()) {
            PodStatusGenerator.Ending why = eviction.get().why();
            ending = Optional.of(why);
            events.warning(pod, Optional.empty(), why.reason(), why.message());
        }
        if (ending.isEmpty()
                && !over
                && activeDeadline(pod).filter(now::isAfter).isPresent()) {
            String message = "Pod was active on the node longer than the specified deadline";
            ending = Optional.of(new PodStatusGenerator.Ending("DeadlineExceeded", message));
            events.normal(pod, Optional.empty(), "DeadlineExceeded", message);
        }
        if (ending.filter(PodStatusGenerator.Ending::isEviction).isPresent()) {
            return new DesiredState.Evict(eviction.map(Eviction::grace).orElseGet(() -> PodPlan.graceOf(pod)), now);
        }
        return over || ending.isPresent() ? new DesiredState.Finish(PodPlan.graceOf(pod), now) : new DesiredState.Run();
    }

    /** The time of the deletion request, so that a restarted kubelet does not restart the grace period. */
    private Instant deletedAt(Pod pod, Duration grace, Instant now) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            Instant asked =
                    Instant.parse(pod.getMetadata().getDeletionTimestamp()).minus(grace);
            return asked.isAfter(now) ? now : asked;
        }
        Instant since = deletionSeenAt.orElse(now);
        deletionSeenAt = Optional.of(since);
        return since;
    }

    static Optional<Instant> activeDeadline(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getActiveDeadlineSeconds())
                .flatMap(seconds -> Optional.ofNullable(pod.getStatus())
                        .map(PodStatus::getStartTime)
                        .map(start -> Instant.parse(start).plusSeconds(seconds)));
    }
}
