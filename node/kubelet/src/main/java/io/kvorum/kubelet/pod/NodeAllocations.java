package io.kvorum.kubelet.pod;

import io.kvorum.kubelet.admission.NodeFit;
import io.kvorum.kubelet.admission.PodDemand;
import io.kvorum.kubelet.pod.state.ResizeState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/** The resources and host ports allocated to this node's pods, and the queue of pods that wait for admission. Thread-safe. */
final class NodeAllocations {
    private final Map<String, Long> allocatable = new TreeMap<>();
    private final Map<String, PodDemand> byPod = new HashMap<>();

    /**
     * The pods that wait for admission, in order of arrival, each with a callback that wakes its worker. Their resources and host ports
     * do not count as allocated yet.
     */
    private final SequencedMap<String, Runnable> waiting = new LinkedHashMap<>();

    private boolean complete;

    /** Sets the node's allocatable CPU and memory, which limit resizes. */
    NodeAllocations(long cpuMilli, long memoryBytes) {
        allocatable.put(PodDemand.CPU, cpuMilli);
        allocatable.put(PodDemand.MEMORY, memoryBytes);
    }

    synchronized void add(String podUid, PodDemand demand) {
        byPod.put(podUid, demand);
    }

    synchronized void release(String podUid) {
        byPod.remove(podUid);
        dequeue(podUid);
    }

    /** Signals that all pods of this node are counted. Until then no pod is admitted or resized upwards. */
    synchronized void allCounted() {
        complete = true;
    }

    /** Adds a pod to the admission queue. Pods are admitted one at a time, so that the earlier of two conflicting pods runs. */
    synchronized void enqueue(String podUid, Runnable wake) {
        waiting.put(podUid, wake);
    }

    synchronized boolean isNext(String podUid) {
        return complete && !waiting.isEmpty() && waiting.firstEntry().getKey().equals(podUid);
    }

    /** Removes a pod from the admission queue. From now on its resources and host ports count as allocated, unless they are released. */
    synchronized void dequeue(String podUid) {
        if (waiting.remove(podUid) != null && !waiting.isEmpty()) {
            waiting.firstEntry().getValue().run();
        }
    }

    synchronized boolean isAdmitted(String podUid) {
        return byPod.containsKey(podUid) && !waiting.containsKey(podUid);
    }

    synchronized PodDemand usedByOthers(String podUid) {
        return PodDemand.sum(byPod.entrySet().stream()
                .filter(each -> !each.getKey().equals(podUid) && !waiting.containsKey(each.getKey()))
                .map(Map.Entry::getValue)
                .toList());
    }

    /** Replaces the pod's allocation with {@code wanted}, or returns the reason why that is not possible. */
    synchronized Optional<ResizeState.Pending> resize(String podUid, PodDemand wanted) {
        PodDemand current = byPod.getOrDefault(podUid, wanted);
        Optional<ResizeState.Pending> pending = allocatable.entrySet().stream()
                .filter(each -> wanted.request(each.getKey()) > current.request(each.getKey()))
                .flatMap(each ->
                        shortage(podUid, each.getKey(), wanted.request(each.getKey()), each.getValue()).stream())
                .findFirst();
        if (pending.isEmpty()) {
            byPod.replace(podUid, wanted);
        }
        return pending;
    }

    private Optional<ResizeState.Pending> shortage(String podUid, String resource, long requested, long capacity) {
        if (requested > capacity) {
            return Optional.of(new ResizeState.Pending(
                    "Infeasible",
                    "Node didn't have enough capacity: %s, requested: %d, capacity: %d"
                            .formatted(resource, requested, capacity)));
        }
        if (!complete) {
            return Optional.of(new ResizeState.Pending("Deferred", "the kubelet has not listed all its pods yet"));
        }
        long used = usedByOthers(podUid).request(resource);
        return used + requested <= capacity
                ? Optional.empty()
                : Optional.of(new ResizeState.Pending(
                        "Deferred", NodeFit.shortageMessage(resource, requested, used, capacity)));
    }
}
