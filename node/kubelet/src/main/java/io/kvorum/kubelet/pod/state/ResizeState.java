package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.desired.ResourceAmounts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The progress of a pod's in-place resize; {@code actuated} holds the resources last applied to running containers, by container ID.
 * Immutable.
 */
public record ResizeState(
        Optional<Pending> pending, Map<String, ResourceRequirements> actuated, Optional<Failure> failure) {
    static final ResizeState NONE = new ResizeState(Optional.empty(), Map.of(), Optional.empty());

    public ResizeState {
        actuated = Map.copyOf(actuated);
    }

    /** The reason why a resize is not allocated: {@code Deferred} until resources are free, or {@code Infeasible}. */
    public record Pending(String reason, String message) {}

    /** The error of a failed resize, and the time of the next attempt. */
    public record Failure(String message, Instant retryAt) {}

    /** The action that a running container needs for the resize. */
    enum Step {
        NONE,
        UPDATE,
        RESTART
    }

    Step next(Container container, ObservedContainer running) {
        ResourceAmounts now = ResourceAmounts.of(container);
        ResourceAmounts before = given(running).map(ResourceAmounts::of).orElse(now);
        boolean cpu =
                before.cpuRequestMilli() != now.cpuRequestMilli() || before.cpuLimitMilli() != now.cpuLimitMilli();
        boolean memory = before.memoryRequest() != now.memoryRequest() || before.memoryLimit() != now.memoryLimit();
        if ((cpu && restartsFor("cpu", container)) || (memory && restartsFor("memory", container))) {
            return Step.RESTART;
        }
        return cpu || memory ? Step.UPDATE : Step.NONE;
    }

    private Optional<ResourceRequirements> given(ObservedContainer running) {
        return Optional.ofNullable(actuated.get(running.id()));
    }

    private static boolean restartsFor(String resource, Container container) {
        return Optional.ofNullable(container.getResizePolicy()).orElse(List.of()).stream()
                .anyMatch(policy -> resource.equals(policy.getResourceName())
                        && "RestartContainer".equals(policy.getRestartPolicy()));
    }

    /** A container's current resources, or those that it will start with. */
    public ResourceRequirements resourcesOf(Container container, Optional<ObservedContainer> latest) {
        return latest.filter(ObservedContainer::isRunning)
                .filter(running -> next(container, running) != Step.NONE)
                .flatMap(this::given)
                .orElseGet(() -> AllocatedResources.resourcesOf(container));
    }
}
