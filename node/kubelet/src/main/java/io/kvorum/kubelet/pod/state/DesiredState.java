package io.kvorum.kubelet.pod.state;

import java.time.Duration;
import java.time.Instant;

/** The desired state of a pod as a whole. */
public sealed interface DesiredState {
    record Run() implements DesiredState {}

    /** Terminate all containers; the object stays with its final status. */
    record Finish(Duration grace, Instant since) implements DesiredState {}

    /** Like {@link Finish}, and also free the pod's disk space. */
    record Evict(Duration grace, Instant since) implements DesiredState {}

    /** Remove everything of the pod, and then its object. */
    record Delete(Duration grace, Instant since) implements DesiredState {}
}
