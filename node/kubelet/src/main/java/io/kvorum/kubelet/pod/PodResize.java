package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.admission.PodDemand;
import io.kvorum.kubelet.pod.state.AllocatedResources;
import io.kvorum.kubelet.pod.state.PodEvents;
import io.kvorum.kubelet.pod.state.PodObservation;
import io.kvorum.kubelet.pod.state.PodPhase;
import io.kvorum.kubelet.pod.state.ResizeState;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the in-place resize of one pod: its desired, allocated and actuated resources. After a kubelet restart it resumes from the
 * pod's status. Apart from the constructor, used only by the pod worker's thread.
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

    /** Returns the pod with its allocated resources. The desired resources are allocated as soon as they fit on the node. */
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

    /** The pod with the resources that its containers currently have. */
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

    /** Adopts a container that was started before the kubelet restarted. */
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

    /** Releases the pod's allocation. */
    void release() {
        node.release(uid);
    }
}
