package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What is wanted of one pod: that it runs, or that it ends, and why. {@link #evict}, {@link #shutDown} and {@link #vanish} are called from anywhere,
 * all else by the thread of the pod's life.
 */
final class PodIntent {
    /** Why and how fast the node wants to be rid of it. */
    private record Eviction(Duration grace, PodStatusView.Ending why) {}

    /** @param failsPod false if the pod is to start again when the host is back */
    private record Shutdown(Duration grace, Instant since, boolean failsPod) {}

    private final PodEvents events;
    private volatile Optional<Shutdown> shutdown = Optional.empty();
    private volatile Optional<Eviction> eviction = Optional.empty();
    private volatile boolean vanished;
    private Optional<Instant> vanishedAt = Optional.empty();
    private Optional<PodStatusView.Ending> ending = Optional.empty();

    PodIntent(PodEvents events) {
        this.events = events;
    }

    /** False when it is going anyway. */
    boolean evict(Pod desired, Duration grace, PodStatusView.Ending why) {
        if (vanished
                || eviction.isPresent()
                || desired.getMetadata().getDeletionTimestamp() != null
                || PodPhase.isOverInApi(desired)) {
            return false;
        }
        eviction = Optional.of(new Eviction(grace, why));
        return true;
    }

    void shutDown(Duration grace, Instant now, boolean failsPod) {
        shutdown = Optional.of(new Shutdown(grace, now, failsPod));
    }

    boolean isShuttingDown() {
        return shutdown.isPresent();
    }

    /** The object is gone from the API. */
    void vanish() {
        vanished = true;
    }

    boolean hasVanished() {
        return vanished;
    }

    /** Why the node itself ended it, if it did. */
    Optional<PodStatusView.Ending> ending() {
        return ending;
    }

    /** What is wanted of the pod at this moment. */
    Intent at(Pod pod, Instant now) {
        Intent intent = whileHostRuns(pod, now);
        return shutdown.map(host -> atShutdown(pod, host)).orElse(intent);
    }

    /** A pod that is being deleted or evicted is only stopped as well; the rest follows after the boot. */
    private Intent atShutdown(Pod pod, Shutdown host) {
        if (host.failsPod() && ending.isEmpty() && !PodPhase.isOverInApi(pod)) {
            ending = Optional.of(PodStatusView.Ending.NODE_SHUTDOWN);
        }
        Duration own = PodPlan.graceOf(pod);
        return new Intent.Finish(own.compareTo(host.grace()) < 0 ? own : host.grace(), host.since());
    }

    private Intent whileHostRuns(Pod pod, Instant now) {
        if (vanished || pod.getMetadata().getDeletionTimestamp() != null) {
            Duration grace = Optional.ofNullable(pod.getMetadata().getDeletionGracePeriodSeconds())
                    .map(Duration::ofSeconds)
                    .orElseGet(() -> PodPlan.graceOf(pod));
            return new Intent.Delete(grace, deletedAt(pod, grace, now));
        }
        PodStatus status = pod.getStatus();
        boolean over = PodPhase.isOverInApi(pod);
        if (over && ending.isEmpty() && status.getReason() != null && "Failed".equals(status.getPhase())) {
            ending = Optional.of(new PodStatusView.Ending(
                    status.getReason(), Optional.ofNullable(status.getMessage()).orElse("")));
        }
        if (ending.isEmpty() && !over && eviction.isPresent()) {
            PodStatusView.Ending why = eviction.get().why();
            ending = Optional.of(why);
            events.warning(pod, Optional.empty(), why.reason(), why.message());
        }
        if (ending.isEmpty()
                && !over
                && activeDeadline(pod).filter(now::isAfter).isPresent()) {
            String message = "Pod was active on the node longer than the specified deadline";
            ending = Optional.of(new PodStatusView.Ending("DeadlineExceeded", message));
            events.normal(pod, Optional.empty(), "DeadlineExceeded", message);
        }
        if (ending.filter(PodStatusView.Ending::isEviction).isPresent()) {
            return new Intent.Evict(eviction.map(Eviction::grace).orElseGet(() -> PodPlan.graceOf(pod)), now);
        }
        return over || ending.isPresent() ? new Intent.Finish(PodPlan.graceOf(pod), now) : new Intent.Run();
    }

    /** When the deletion was asked for: a restarted agent does not grant the time again. */
    private Instant deletedAt(Pod pod, Duration grace, Instant now) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            Instant asked =
                    Instant.parse(pod.getMetadata().getDeletionTimestamp()).minus(grace);
            return asked.isAfter(now) ? now : asked;
        }
        Instant since = vanishedAt.orElse(now);
        vanishedAt = Optional.of(since);
        return since;
    }

    static Optional<Instant> activeDeadline(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getActiveDeadlineSeconds())
                .flatMap(seconds -> Optional.ofNullable(pod.getStatus())
                        .map(PodStatus::getStartTime)
                        .map(start -> Instant.parse(start).plusSeconds(seconds)));
    }
}
