package io.kvorum.kubelet.pod.state;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The sandboxes and containers of one pod in the runtime, newest first. */
public record PodObservation(List<ObservedSandbox> sandboxes, List<ObservedContainer> containers) {
    public static final PodObservation NOTHING = new PodObservation(List.of(), List.of());

    public PodObservation {
        sandboxes = sandboxes.stream()
                .sorted(Comparator.comparingInt(ObservedSandbox::attempt).reversed())
                .toList();
        containers = containers.stream()
                .sorted(Comparator.comparingInt(ObservedContainer::attempt)
                        .thenComparing(ObservedContainer::createdAt)
                        .reversed())
                .toList();
    }

    /** Returns the sandbox in which containers are started, or empty if the newest sandbox is not ready. */
    public Optional<ObservedSandbox> currentSandbox() {
        return sandboxes.stream().findFirst().filter(ObservedSandbox::ready);
    }

    List<ObservedContainer> of(String name) {
        return containers.stream()
                .filter(container -> container.name().equals(name))
                .toList();
    }

    public Optional<ObservedContainer> latest(String name) {
        return containers.stream()
                .filter(container -> container.name().equals(name))
                .findFirst();
    }

    /** Returns the newest container with this name in the sandbox. */
    Optional<ObservedContainer> latestIn(String sandboxId, String name) {
        return containers.stream()
                .filter(container ->
                        container.name().equals(name) && container.sandboxId().equals(sandboxId))
                .findFirst();
    }

    public boolean hasRunningContainers() {
        return containers.stream().anyMatch(ObservedContainer::mayRun);
    }

    public boolean isNothing() {
        return sandboxes.isEmpty() && containers.isEmpty();
    }

    /** True if no container runs and no sandbox is ready. */
    public boolean isStopped() {
        return currentSandbox().isEmpty() && !hasRunningContainers();
    }
}
