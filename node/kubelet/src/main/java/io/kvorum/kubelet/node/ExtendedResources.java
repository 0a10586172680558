package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the extended resources that an administrator writes into a node's capacity allocatable. Pure. */
final class ExtendedResources {
    private ExtendedResources() {}

    /**
     * The entries of {@code allocatable} to patch; null removes one.
     *
     * @param own the status that the kubelet computed, which has the resources of device plugins
     */
    static Map<String, @Nullable String> allocatableChanges(NodeStatus stored, NodeStatus own) {
        Map<String, @Nullable String> changes = new TreeMap<>();
        Stream.concat(stored.getCapacity().keySet().stream(), stored.getAllocatable().keySet().stream())
                .filter(name -> name.contains("/") && !own.getCapacity().containsKey(name))
                .forEach(name -> {
                    Quantity capacity = stored.getCapacity().get(name);
                    if (!Objects.equals(capacity, stored.getAllocatable().get(name))) {
                        changes.put(name, capacity == null ? null : capacity.toString());
                    }
                });
        return changes;
    }
}
