package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.desired.ResourceAmounts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How far a pod's containers are from the resources that it is allocated; {@code actuated} is what running containers were
 * given last, by their ids. Immutable.
 */
record ResizeState(Optional<Pending> pending, Map<String, ResourceRequirements> actuated, Optional<Failure> failure) {
    static final ResizeState NONE = new ResizeState(Optional.empty(), Map.of(), Optional.empty());

    ResizeState {
        actuated = Map.copyOf(actuated);
    }

    /** Why the node does not allocate what is wanted: {@code Deferred} until there is room, or {@code Infeasible}. */
    record Pending(String reason, String message) {}

    /** Why containers could not be given what is allocated to them, and when that is tried again. */
    record Failure(String message, Instant retryAt) {}

    /** What a running container still needs. */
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

    /** What a container has now, or will have when it starts. */
    ResourceRequirements resourcesOf(Container container, Optional<ObservedContainer> latest) {
        return latest.filter(ObservedContainer::isRunning)
                .filter(running -> next(container, running) != Step.NONE)
                .flatMap(this::given)
                .orElseGet(() -> AllocatedResources.resourcesOf(container));
    }
}
