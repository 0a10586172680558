package io.kvorum.kubelet.pod;

import java.time.Duration;
import java.util.List;

/** One thing to do for a pod. */
sealed interface Action {
    /** Makes cgroup, volumes and a sandbox. */
    record CreateSandbox(int attempt) implements Action {}

    record StopSandbox(String id) implements Action {}

    /** Removes a stopped sandbox with its containers. */
    record RemoveSandbox(String id) implements Action {}

    /** Creates and starts a container; {@code nextBackoff} is what its next end will wait. */
    record StartContainer(String name, int attempt, String sandboxId, Duration nextBackoff) implements Action {}

    /** Runs the preStop hook and stops a container; goes on while other things happen. */
    record StopContainer(ObservedContainer container, Duration grace, String why) implements Action {}

    /** Stops a container that is started again afterwards, for what it was started with has changed. */
    record ReplaceContainer(StopContainer stop) implements Action {}

    /** Gives running containers the resources that their pod is allocated now. */
    record ResizeContainers(List<ObservedContainer> containers) implements Action {
        public ResizeContainers {
            containers = List.copyOf(containers);
        }
    }

    record RemoveContainer(ObservedContainer container) implements Action {}

    /** Unmounts volumes and removes the pod's folder and cgroup. */
    record TearDown() implements Action {}

    /** Says to the API that nothing of the pod is left, so that its object can go. */
    record Conclude() implements Action {}
}
