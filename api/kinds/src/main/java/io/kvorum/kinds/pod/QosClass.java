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
        Stream<JsonNode> holders = Tree.has(spec, "resources")
                ? Stream.of(spec)
                : Stream.of("initContainers", "containers").flatMap(list -> Tree.objects(spec, list).stream());
        return holders.flatMap(holder -> RESOURCES_THAT_COUNT.stream().map(resource -> ofResource(holder, resource)))
                .reduce((one, other) -> one.equals(other) ? one : "Burstable")
                .orElse("BestEffort");
    }

    /**
     * A missing request defaults to the limit; a request of zero does not.
     *
     * @param holder a container or a pod spec
     */
    private static String ofResource(JsonNode holder, String resource) {
        Quantity limit = PodResources.of(holder, "limits").getOrDefault(resource, Quantity.ZERO);
        Quantity request = PodResources.of(holder, "requests").getOrDefault(resource, limit);
        if (request.compareTo(limit) != 0) {
            return "Burstable";
        }
        return limit.isZero() ? "BestEffort" : "Guaranteed";
    }
}
