package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.admission.PodDemand;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Follows the resources that one pod wants: what the node allocates it, and what its containers were given of that. An agent
 * that starts again goes on from the pod's status. Only the thread of that pod's life, but for the constructor.
 */
final class PodResize {
    private final NodeAllocations node;
    private final PodEvents events;
    private final String uid;
    private final Map<String, ResourceRequirements> actuated = new HashMap<>();
    private AllocatedResources allocated;
    private Optional<ResizeState.Pending> pending = Optional.empty();
    private Optional<ResizeState.Failure> failure = Optional.empty();

    PodResize(NodeAllocations node, PodEvents events, Pod pod) {
        this.node = node;
        this.events = events;
        this.uid = pod.getMetadata().getUid();
        this.allocated = AllocatedResources.publishedFor(pod);
        if (!PodPhase.isOverInApi(pod)) {
            node.add(uid, PodDemand.of(allocated.in(pod)));
        }
    }

    ResizeState state() {
        return new ResizeState(pending, actuated, failure);
    }

    /** The pod with the resources that the node allocates it, which are the wanted ones as soon as there is room. */
    Pod allocate(Pod desired) {
        if (PodPhase.isOverInApi(desired)) {
            release();
            return desired;
        }
        AllocatedResources wanted = AllocatedResources.wantedBy(desired);
        if (wanted.equalAmounts(allocated)) {
            pending = Optional.empty();
            return desired;
        }
        Optional<ResizeState.Pending> before = pending;
        pending = node.resize(uid, PodDemand.of(desired));
        if (pending.isPresent()) {
            pending.filter(now -> !pending.equals(before))
                    .ifPresent(why -> events.warning(
                            desired,
                            Optional.empty(),
                            "Resize" + why.reason(),
                            ResizeMessage.of(why.reason(), desired, why.message())));
            return allocated.in(desired);
        }
        allocated = wanted;
        failure = Optional.empty();
        events.normal(desired, Optional.empty(), "ResizeStarted", ResizeMessage.of("started", desired, ""));
        return desired;
    }

    /** The pod as it is while some of its containers still have what they had. */
    Pod actuated(Pod pod, PodObservation observed) {
        ResizeState state = state();
        return AllocatedResources.of(
                        pod,
                        container -> Optional.of(state.resourcesOf(container, observed.latest(container.getName()))))
                .in(pod);
    }

    void given(String containerId, Container container) {
        actuated.put(containerId, AllocatedResources.resourcesOf(container));
    }

    /** Takes up a container that an earlier life of the agent started. */
    void adopt(String containerId, Container container, Optional<ResourceRequirements> published) {
        actuated.put(containerId, published.orElseGet(() -> AllocatedResources.resourcesOf(container)));
    }

    void failed(String message, Instant retryAt) {
        failure = Optional.of(new ResizeState.Failure(message, retryAt));
    }

    void succeeded() {
        failure = Optional.empty();
    }

    void forgetAllBut(PodObservation observed) {
        actuated.keySet()
                .removeIf(id -> observed.containers().stream()
                        .noneMatch(each -> each.id().equals(id) && each.isRunning()));
    }

    /** The pod needs nothing any more. */
    void release() {
        node.release(uid);
    }
}
