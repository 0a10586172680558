package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Quantity;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Computes the QoS class of a pod from its resources. Stateless. */
public final class QosClass {
    private static final List<String> RESOURCES_THAT_COUNT = List.of("cpu", "memory");

    private QosClass() {}

    /**
     * BestEffort has no requests or limits; Guaranteed has CPU and memory limits that equal its requests. As upstream, only
     * {@code spec.resources} counts if it is present, even if it is empty.
     */
    public static String of(JsonNode spec) {
        List<Asked> containers = Tree.has(spec, "resources")
                ? List.of(Asked.of(spec))
                : Stream.of("initContainers", "containers")
                        .flatMap(list -> Tree.objects(spec, list).stream())
                        .map(Asked::of)
                        .toList();
        if (containers.stream().noneMatch(Asked::anything)) {
            return "BestEffort";
        }
        return containers.stream().allMatch(Asked::guaranteed) ? "Guaranteed" : "Burstable";
    }

    private record Asked(boolean anything, boolean guaranteed) {
        /** @param holder the container or pod spec that contains {@code resources} */
        static Asked of(JsonNode holder) {
            boolean anything = false;
            boolean guaranteed = true;
            for (String resource : RESOURCES_THAT_COUNT) {
                Quantity limit = quantity(holder, "limits", resource);
                Quantity request = quantity(holder, "requests", resource);
                anything |= !limit.isZero() || !request.isZero();
                guaranteed &= !limit.isZero() && (request.isZero() || request.compareTo(limit) == 0);
            }
            return new Asked(anything, guaranteed);
        }

        private static Quantity quantity(JsonNode holder, String kind, String resource) {
            return ResourceRules.quantity(Tree.scalar(holder, "resources", kind, resource))
                    .orElse(Quantity.ZERO);
        }
    }
}
