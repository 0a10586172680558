package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.objects.PodState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The nodes, namespaces and placed pods, including pods that are assumed on a node while they are being bound. The time to apply a
 * change is proportional to the changed object, or to the number of pods on a changed node. Pods on a node that does not exist are not
 * counted. Not thread-safe.
 */
public final class ClusterState {
    /** Receives the changes that can make a pending pod schedulable. */
    public interface Observer {
        /** Reports a pod that now counts on a node, or the new version of a changed one. */
        default void placed(PodInfo pod) {}

        /** Reports the old version of a pod that keeps its resources, but has other labels or has begun to terminate. */
        default void reclassified(PodInfo before) {}

        /** Reports a pod that no longer counts on its node, or whose nomination has ended. */
        default void removed(PodInfo pod) {}

        /** Reports a node that was added or removed, or that changed in a way that filters read. */
        default void nodeChanged() {}
    }

    private final Map<String, NodeInfo> byName = new HashMap<>();
    private final Nodes nodes = new Nodes();
    private final Map<String, Map<String, String>> namespaces = new HashMap<>();
    private final Map<String, PodInfo> placed = new HashMap<>();
    private final Map<String, PodInfo> nominated = new HashMap<>();
    private final PodCounts counts = new PodCounts(this::namespaceLabels);
    private final PlacedTerms terms = new PlacedTerms();
    private final Volumes volumes = new Volumes();
    private final Supplier<DevicesView> devices;
    private final Observer observer;

    public ClusterState(Supplier<DevicesView> devices, Observer observer) {
        this.devices = devices;
        this.observer = observer;
    }

    public Nodes nodes() {
        return nodes;
    }

    public Volumes volumes() {
        return volumes;
    }

    public DevicesView devices() {
        return devices.get();
    }

    public Map<String, String> namespaceLabels(String namespace) {
        return namespaces.getOrDefault(namespace, Map.of());
    }

    /** Returns the number of matching pods on the nodes in scope, per value of a node label. */
    public DomainCounts count(PodSelector selector, String topologyKey, NodeScope scope) {
        return counts.of(selector, topologyKey, scope);
    }

    /** Returns the affinity terms of placed pods that select this pod. */
    public List<PlacedTerms.Placed> termsSelecting(PodInfo pod) {
        return terms.selecting(pod, namespaceLabels(pod.namespace()));
    }

    public boolean isPlaced(String uid) {
        return placed.containsKey(uid);
    }

    public Optional<PodInfo> placed(String uid) {
        return Optional.ofNullable(placed.get(uid));
    }

    public void put(Node node) {
        NodeInfo info = byName.computeIfAbsent(node.getMetadata().getName(), NodeInfo::new);
        if (info.hasTopologyOf(node)) {
            if (info.update(node)) {
                observer.nodeChanged();
            }
            return;
        }
        count(info.pods(), -1);
        info.update(node);
        nodes.put(info);
        count(info.pods(), 1);
        observer.nodeChanged();
    }

    public void removeNode(String name) {
        NodeInfo info = byName.get(name);
        if (info != null && info.exists()) {
            count(info.pods(), -1);
            info.deleted();
            nodes.remove(info);
            dropIfUnused(info);
            observer.nodeChanged();
        }
    }

    /** Sets the labels of a namespace, which are empty for a deleted one. Returns true if they changed. */
    public boolean putNamespace(String name, Map<String, String> labels) {
        Map<String, String> before = labels.isEmpty() ? namespaces.remove(name) : namespaces.put(name, labels);
        boolean isChanged = !labels.equals(before == null ? Map.of() : before);
        if (isChanged) {
            counts.namespaceChanged(name);
        }
        return isChanged;
    }

    /** Applies a pod from the API. An assumed pod stays on its node. */
    public void put(PodInfo pod) {
        PodInfo before = placed.get(pod.uid());
        if (PodState.isFinished(pod.pod())) {
            remove(pod.uid());
        } else if (PodState.isScheduled(pod.pod())) {
            place(pod, pod.pod().getSpec().getNodeName());
        } else if (before != null) {
            place(pod, before.node().name());
        } else {
            nominate(pod);
        }
    }

    /** Counts the pod on a node until the API shows it there or {@link #forget} is called. */
    public void assume(PodInfo pod, String node) {
        place(pod, node);
    }

    /** Removes a pod whose binding failed and returns its latest version; empty if it was bound or deleted in the meantime. */
    public Optional<Pod> forget(String uid) {
        PodInfo pod = placed.get(uid);
        if (pod == null || PodState.isScheduled(pod.pod())) {
            return Optional.empty();
        }
        remove(uid);
        return Optional.of(pod.pod());
    }

    public void remove(String uid) {
        endNomination(uid);
        PodInfo pod = placed.remove(uid);
        if (pod != null) {
            unplace(pod);
            observer.removed(pod);
        }
    }

    /** Evaluates a function as if these placed pods were gone. {@link NodeInfo#pods} still lists them. */
    public <T> T without(List<PodInfo> pods, Supplier<T> function) {
        return simulate(pods, -1, function);
    }

    /** Evaluates a function as if these nominated pods were on their node. */
    public <T> T with(List<PodInfo> pods, Supplier<T> function) {
        return simulate(pods, 1, function);
    }

    /**
     * Returns the placed pods that must be removed for a condition to hold; empty if the condition fails even after all candidates are
     * removed.
     *
     * @param candidates the pods that may be removed, starting with the one that should most be kept
     */
    public List<PodInfo> fewestToRemove(List<PodInfo> candidates, BooleanSupplier condition) {
        List<PodInfo> removed = new ArrayList<>(candidates);
        count(removed, -1);
        try {
            if (!condition.getAsBoolean()) {
                return List.of();
            }
            for (PodInfo pod : candidates) {
                removed.remove(pod);
                count(pod, 1);
                if (!condition.getAsBoolean()) {
                    count(pod, -1);
                    removed.add(pod);
                }
            }
            return List.copyOf(removed);
        } finally {
            count(removed, 1);
        }
    }

    private <T> T simulate(List<PodInfo> pods, int sign, Supplier<T> function) {
        count(pods, sign);
        try {
            return function.get();
        } finally {
            count(pods, -sign);
        }
    }

    private void place(PodInfo pod, String nodeName) {
        PodInfo before = placed.get(pod.uid());
        if (before != null && before.node().name().equals(nodeName) && before.countsLike(pod)) {
            before.refresh(pod.pod());
            return;
        }
        if (before != null && before.node().name().equals(nodeName) && before.occupiesTheSameAs(pod)) {
            unplace(before);
            observer.reclassified(before);
        } else {
            remove(pod.uid());
        }
        pod.assignTo(byName.computeIfAbsent(nodeName, NodeInfo::new));
        placed.put(pod.uid(), pod);
        pod.node().add(pod);
        count(pod, 1);
        observer.placed(pod);
    }

    private void unplace(PodInfo pod) {
        count(pod, -1);
        pod.node().remove(pod);
        dropIfUnused(pod.node());
    }

    private void nominate(PodInfo pod) {
        String node =
                PodState.isDeleting(pod.pod()) ? null : pod.nominatedNode().orElse(null);
        PodInfo before = nominated.get(pod.uid());
        if (before != null && before.node().name().equals(node) && before.countsLike(pod)) {
            before.refresh(pod.pod());
            return;
        }
        endNomination(pod.uid());
        if (node != null) {
            pod.assignTo(byName.computeIfAbsent(node, NodeInfo::new));
            pod.node().nominate(pod);
            nominated.put(pod.uid(), pod);
        }
    }

    private void endNomination(String uid) {
        PodInfo pod = nominated.remove(uid);
        if (pod != null) {
            pod.node().endNomination(pod);
            dropIfUnused(pod.node());
            observer.removed(pod);
        }
    }

    private void dropIfUnused(NodeInfo node) {
        if (!node.exists() && node.pods().isEmpty() && node.nominated().isEmpty()) {
            byName.remove(node.name());
        }
    }

    private void count(List<PodInfo> pods, int sign) {
        for (PodInfo pod : pods) {
            count(pod, sign);
        }
    }

    private void count(PodInfo pod, int sign) {
        if (pod.node().exists()) {
            pod.node().count(pod, sign);
            counts.count(pod, sign);
            terms.count(pod, sign);
            volumes.count(pod, sign);
        }
    }
}
