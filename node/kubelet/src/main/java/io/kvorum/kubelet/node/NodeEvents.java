package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.kvorum.client.event.EventRecorder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Records events for the kubelet's start and for each change of a node condition, with upstream's reasons. Not thread-safe. */
final class NodeEvents {
    private static final Map<String, String> REASONS = Map.of(
            "Ready/True", "NodeReady",
            "Ready/False", "NodeNotReady",
            "MemoryPressure/True", "NodeHasInsufficientMemory",
            "MemoryPressure/False", "NodeHasSufficientMemory",
            "DiskPressure/True", "NodeHasDiskPressure",
            "DiskPressure/False", "NodeHasNoDiskPressure",
            "PIDPressure/True", "NodeHasInsufficientPID",
            "PIDPressure/False", "NodeHasSufficientPID");

    /** Records an event about the node. */
    @FunctionalInterface
    interface Sink {
        void record(String type, String reason, String message);
    }

    private final String node;
    private final Sink sink;

    NodeEvents(String node, Sink sink) {
        this.node = node;
        this.sink = sink;
    }

    /** Uses the node's name as its UID, as upstream's kubelet does in events; kubectl searches for both. */
    static NodeEvents to(EventRecorder recorder, String node) {
        ObjectReference about = new ObjectReferenceBuilder()
                .withKind("Node")
                .withName(node)
                .withUid(node)
                .build();
        return new NodeEvents(node, (type, reason, message) -> recorder.record(about, type, reason, message));
    }

    /** @param before the node's stored status; empty for a new node */
    void started(NodeStatus before, String bootId) {
        sink.record(EventRecorder.NORMAL, "Starting", "Starting kubelet.");
        boolean isRebooted = Optional.ofNullable(before.getNodeInfo())
                .map(NodeSystemInfo::getBootID)
                .filter(known -> !known.isEmpty() && !known.equals(bootId))
                .isPresent();
        if (isRebooted) {
            String message = "Node %s has been rebooted, boot id: %s".formatted(node, bootId);
            sink.record(EventRecorder.WARNING, "Rebooted", message);
        }
    }

    void changed(NodeStatus before, NodeStatus now) {
        List<String> known = conditions(before);
        conditions(now).stream()
                .filter(each -> !known.contains(each) && REASONS.containsKey(each))
                .map(REASONS::get)
                .forEach(reason ->
                        sink.record(EventRecorder.NORMAL, reason, "Node %s status is now: %s".formatted(node, reason)));
    }

    private static List<String> conditions(NodeStatus status) {
        List<NodeCondition> conditions =
                Optional.ofNullable(status.getConditions()).orElse(List.of());
        return conditions.stream()
                .map(condition -> condition.getType() + "/" + condition.getStatus())
                .toList();
    }
}
