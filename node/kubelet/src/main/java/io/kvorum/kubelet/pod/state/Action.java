package io.kvorum.kubelet.pod.state;

import java.time.Duration;
import java.util.List;

/** One step of a {@link PodPlan}. */
public sealed interface Action {
    /** Creates the pod's cgroup, volumes and sandbox. */
    record CreateSandbox(int attempt) implements Action {}

    record StopSandbox(String id) implements Action {}

    /** Removes a stopped sandbox with its containers. */
    record RemoveSandbox(String id) implements Action {}

    /** Creates and starts a container; {@code nextBackoff} is the restart delay after its next exit. */
    record StartContainer(String name, int attempt, String sandboxId, Duration nextBackoff) implements Action {}

    /** Runs the preStop hook and stops a container, asynchronously. */
    record StopContainer(ObservedContainer container, Duration grace, String why) implements Action {}

    /** Stops a container so that it restarts with its changed configuration. */
    record ReplaceContainer(StopContainer stop) implements Action {}

    /** Applies the pod's allocated resources to its running containers. */
    record ResizeContainers(List<ObservedContainer> containers) implements Action {
        public ResizeContainers {
            containers = List.copyOf(containers);
        }
    }

    record RemoveContainer(ObservedContainer container) implements Action {}

    /** Unmounts the pod's volumes and removes its directory and cgroup. */
    record TearDown() implements Action {}

    /** Reports to the API server that the pod is cleaned up, so that its object is deleted. */
    record Conclude() implements Action {}
}
