package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.metrics.MetricFamilies;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reports the Available condition of each existing APIService under upstream's metric names. One thread updates it; any can scrape. */
final class AvailabilityMetrics implements ClusterObjects.Listener {
    /**
     * The maximum number of distinct reasons for one APIService, because clients can write any reason. Further reasons count as {@code
     * Other}.
     */
    private static final int MAX_REASONS = 10;

    /** @param outages the number of changes to unavailable, by reason */
    private record Availability(boolean isAvailable, Map<String, Long> outages) {}

    private final Map<String, Availability> services = new ConcurrentHashMap<>();

    AvailabilityMetrics(MetricFamilies families) {
        families.gauge(
                "aggregator_unavailable_apiservice",
                "1 if the APIService is unavailable, otherwise 0.",
                List.of("name"),
                series -> services.forEach((name, each) -> series.call(each.isAvailable() ? 0 : 1, name)));
        // A gauge, because the library rejects a counter whose name without "_total" belongs to another metric.
        families.gauge(
                "aggregator_unavailable_apiservice_total",
                "Number of times that the APIService became unavailable, by reason.",
                List.of("name", "reason"),
                series -> services.forEach((name, each) ->
                        each.outages().forEach((reason, count) -> series.call(count.doubleValue(), name, reason))));
    }

    @Override
    public void replaced(List<ObjectNode> all) {
        Set<String> names = new HashSet<>();
        for (ObjectNode service : all) {
            names.add(name(service));
            changed(service);
        }
        services.keySet().retainAll(names);
    }

    /** Updates the series of a changed APIService. An APIService has no series until its availability has been checked. */
    @Override
    public void changed(ObjectNode service) {
        for (JsonNode condition : service.path("status").path("conditions")) {
            if (Tree.text(condition, "type").equals("Available")) {
                update(name(service), Tree.text(condition, "status").equals("True"), Tree.text(condition, "reason"));
            }
        }
    }

    @Override
    public void removed(ObjectNode service) {
        services.remove(name(service));
    }

    private void update(String name, boolean isAvailable, String reason) {
        Availability before = services.getOrDefault(name, new Availability(false, Map.of()));
        Map<String, Long> outages = new HashMap<>(before.outages());
        if (before.isAvailable() && !isAvailable) {
            boolean fits = outages.size() < MAX_REASONS || outages.containsKey(reason);
            outages.merge(fits ? reason : "Other", 1L, Long::sum);
        }
        services.put(name, new Availability(isAvailable, Map.copyOf(outages)));
    }

    private static String name(ObjectNode service) {
        return Tree.text(service, "metadata", "name");
    }
}
