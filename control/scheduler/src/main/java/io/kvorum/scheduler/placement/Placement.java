package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The node chosen for a pod, or the reasons why there is none. */
public sealed interface Placement {
    /** The best node, and the devices allocated there for the pod's unallocated claims. */
    record On(String node, Map<ObjectKey, AllocationResult> devices) implements Placement {
        public On(String node) {
            this(node, Map.of());
        }
    }

    /** A failure that does not depend on the nodes. */
    record Blocked(int nodes, String obstacle) implements Placement {
        /** Returns a message such as {@code 0/1 nodes are available: persistentvolumeclaim "data" not found.} */
        public String message() {
            return "0/" + nodes + " nodes are available: " + obstacle + ".";
        }
    }

    /** The number of nodes, the number rejected for each reason, and the locations of the pod's volumes. */
    record Nowhere(int nodes, Map<String, Integer> reasons, List<String> volumes) implements Placement {
        /** Returns a message such as {@code 0/1 nodes are available: 1 Insufficient cpu.} */
        public String message() {
            if (nodes == 0) {
                return "no nodes available to schedule pods";
            }
            String counts = reasons.entrySet().stream()
                    .map(reason -> reason.getValue() + " " + reason.getKey())
                    .sorted()
                    .collect(Collectors.joining(", "));
            String places = volumes.stream().map(place -> " " + place + ".").collect(Collectors.joining());
            return "0/" + nodes + " nodes are available: " + counts + "." + places;
        }
    }
}
