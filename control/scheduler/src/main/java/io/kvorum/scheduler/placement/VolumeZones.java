package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.kvorum.scheduler.state.NodeInfo;
import java.util.List;
import java.util.Map;

/** The filter for volumes that name their zones or regions in labels, separated by two underscores. Pure functions. */
final class VolumeZones {
    private static final List<String> OTHER_ZONE = List.of("node(s) had no available volume zone");
    private static final String CURRENT = "topology.kubernetes.io/";
    private static final String DEPRECATED = "failure-domain.beta.kubernetes.io/";
    private static final List<String> LABELS =
            List.of(CURRENT + "zone", CURRENT + "region", DEPRECATED + "zone", DEPRECATED + "region");

    private VolumeZones() {}

    static void addTo(List<Filters.Filter> filters, PersistentVolume volume) {
        Map<String, String> labels = volume.getMetadata().getLabels();
        for (String key : LABELS) {
            String value = labels == null ? null : labels.get(key);
            if (value != null && !value.isEmpty()) {
                List<String> allowed = List.of(value.split("__", -1));
                String current = key.replace(DEPRECATED, CURRENT);
                filters.add(node -> {
                    String own = node.labels().getOrDefault(key, node.labels().getOrDefault(current, ""));
                    return allowed.contains(own) || hasNoTopology(node) ? List.of() : OTHER_ZONE;
                });
            }
        }
    }

    /** Returns true if the node has no zone or region labels, which the nodes of a single-zone cluster do not need. */
    private static boolean hasNoTopology(NodeInfo node) {
        return LABELS.stream().noneMatch(node.labels()::containsKey);
    }
}
