package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes a pod's phase from its containers. Pure. */
public enum PodPhase {
    PENDING("Pending"),
    RUNNING("Running"),
    SUCCEEDED("Succeeded"),
    FAILED("Failed");

    private final String text;

    PodPhase(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    boolean isFinal() {
        return this == SUCCEEDED || this == FAILED;
    }

    public static boolean isSidecar(Container container) {
        return "Always".equals(container.getRestartPolicy());
    }

    /** Returns true if the API object has a terminal phase. */
    public static boolean isOverInApi(Pod pod) {
        return pod.getStatus() != null && isOver(pod.getStatus());
    }

    public static boolean isOver(PodStatus status) {
        return FAILED.text.equals(status.getPhase()) || SUCCEEDED.text.equals(status.getPhase());
    }

    /** Returns true if the API object also has the final status of each container. */
    static boolean isEndKnownToApi(Pod pod) {
        return isOverInApi(pod)
                && pod.getStatus().getContainerStatuses().stream()
                        .noneMatch(status ->
                                status.getState() != null && status.getState().getRunning() != null);
    }

    public static List<Container> containersAndInits(Pod pod) {
        return Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .toList();
    }

    /** Includes ephemeral containers, converted to regular ones. */
    public static List<Container> allContainers(Pod pod) {
        return Stream.concat(containersAndInits(pod).stream(), EphemeralContainers.of(pod).stream())
                .toList();
    }

    /** True once a regular container has been created. */
    static boolean hasBegun(PodPlan.Situation situation) {
        return situation.pod().getSpec().getContainers().stream()
                .anyMatch(container ->
                        situation.observed().latest(container.getName()).isPresent());
    }

    static PodPhase of(PodPlan.Situation situation) {
        Pod pod = situation.pod();
        PodObservation observed = situation.observed();
        if (!hasBegun(situation)) {
            return initFailed(situation) ? FAILED : PENDING;
        }
        boolean isDeleted = situation.intent() instanceof DesiredState.Delete;
        int running = 0;
        int waiting = 0;
        int failed = 0;
        for (Container container : pod.getSpec().getContainers()) {
            Optional<ObservedContainer> latest = observed.latest(container.getName());
            if (latest.isEmpty() || (latest.get().attempt() == 0 && situation.isCreating(latest.get()))) {
                waiting++;
            } else if (!latest.get().isExited() || (!isDeleted && situation.restarts(container, latest.get()))) {
                running++;
            } else {
                failed += latest.get().succeeded() ? 0 : 1;
            }
        }
        if (waiting > 0) {
            return PENDING;
        }
        if (running > 0) {
            return RUNNING;
        }
        return failed == 0 ? SUCCEEDED : FAILED;
    }

    private static boolean initFailed(PodPlan.Situation situation) {
        return situation.pod().getSpec().getInitContainers().stream()
                .anyMatch(init -> situation
                        .observed()
                        .latest(init.getName())
                        .filter(latest -> latest.isExited() && !latest.succeeded())
                        .filter(latest -> !situation.restarts(init, latest))
                        .isPresent());
    }
}
