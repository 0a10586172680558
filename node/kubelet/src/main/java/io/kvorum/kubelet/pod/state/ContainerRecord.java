package io.kvorum.kubelet.pod.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The kubelet's in-memory state for a container name, in addition to the runtime's state. If this state is lost, only a back-off or a
 * round of probes is affected, never correctness. {@code probed} is the ID of the container that the probe results belong to.
 */
public record ContainerRecord(
        Optional<Waiting> waiting,
        Instant notBefore,
        Optional<Duration> backoff,
        Optional<Stopping> stopping,
        Optional<String> probed,
        boolean started,
        boolean ready,
        boolean beginning,
        Optional<Failure> failure,
        Optional<String> replaced) {

    public static final ContainerRecord EMPTY = new ContainerRecord(
            Optional.empty(),
            Instant.EPOCH,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            false,
            false,
            Optional.empty(),
            Optional.empty());

    /** The waiting reason and message that kubectl shows. */
    public record Waiting(String reason, String message) {}

    /** The container that is being stopped, and the end of its grace period. */
    public record Stopping(String containerId, Instant until) {}

    /** The reason to restart a running container, and its grace period. */
    public record Failure(String message, Optional<Duration> grace) {}

    boolean isStarted(ObservedContainer container) {
        return container.isRunning() && started && isAbout(container);
    }

    /** Returns true if the container's postStart hook has not succeeded yet. */
    boolean isBeginning(ObservedContainer container) {
        return container.isRunning() && beginning && isAbout(container);
    }

    boolean isReady(ObservedContainer container) {
        return container.isRunning() && ready && isAbout(container);
    }

    /** Returns true if the container is being stopped and will be killed at or shortly after {@code until}. */
    boolean isStopping(ObservedContainer container, Instant until) {
        return stopping.filter(stop -> stop.containerId().equals(container.id()))
                .filter(stop -> !stop.until().minusSeconds(1).isAfter(until))
                .isPresent();
    }

    Optional<Failure> failureOf(ObservedContainer container) {
        return isAbout(container) ? failure : Optional.empty();
    }

    /** True if a liveness or startup probe failed, as opposed to the postStart hook. */
    boolean hasFailedProbe(ObservedContainer container) {
        return failureOf(container).isPresent() && !beginning;
    }

    /** Returns true if the container was stopped in order to be restarted, regardless of its restart policy. */
    boolean isReplaced(ObservedContainer container) {
        return replaced.filter(container.id()::equals).isPresent();
    }

    private boolean isAbout(ObservedContainer container) {
        return probed.filter(container.id()::equals).isPresent();
    }

    public ContainerRecord waitingFor(Waiting why, Instant until) {
        return new ContainerRecord(
                Optional.of(why), until, backoff, stopping, probed, started, ready, beginning, failure, replaced);
    }

    public ContainerRecord launched(String containerId, Duration nextBackoff, boolean isStarted, boolean isReady) {
        return new ContainerRecord(
                Optional.empty(),
                Instant.EPOCH,
                Optional.of(nextBackoff),
                Optional.empty(),
                Optional.of(containerId),
                isStarted,
                isReady,
                false,
                Optional.empty(),
                Optional.empty());
    }

    /** Delays the container's start until the given time and keeps the last waiting reason. */
    public ContainerRecord notBefore(Instant time) {
        return new ContainerRecord(
                waiting, time, backoff, stopping, probed, started, ready, beginning, failure, replaced);
    }

    public ContainerRecord withoutBackoff() {
        return new ContainerRecord(
                waiting,
                Instant.EPOCH,
                Optional.of(Duration.ZERO),
                stopping,
                probed,
                started,
                ready,
                beginning,
                failure,
                replaced);
    }

    public ContainerRecord withBeginning(boolean isBeginning) {
        return new ContainerRecord(
                waiting, notBefore, backoff, stopping, probed, started, ready, isBeginning, failure, replaced);
    }

    public ContainerRecord withStopping(Optional<Stopping> stop) {
        return new ContainerRecord(
                waiting, notBefore, backoff, stop, probed, started, ready, beginning, failure, replaced);
    }

    public ContainerRecord withStarted(boolean isStarted) {
        return new ContainerRecord(
                waiting, notBefore, backoff, stopping, probed, isStarted, ready, beginning, failure, replaced);
    }

    public ContainerRecord withReady(boolean isReady) {
        return new ContainerRecord(
                waiting, notBefore, backoff, stopping, probed, started, isReady, beginning, failure, replaced);
    }

    public ContainerRecord withFailure(Failure why) {
        return new ContainerRecord(
                waiting, notBefore, backoff, stopping, probed, started, false, beginning, Optional.of(why), replaced);
    }

    public ContainerRecord withReplaced(String containerId) {
        return new ContainerRecord(
                waiting,
                notBefore,
                backoff,
                stopping,
                probed,
                started,
                ready,
                beginning,
                failure,
                Optional.of(containerId));
    }
}
