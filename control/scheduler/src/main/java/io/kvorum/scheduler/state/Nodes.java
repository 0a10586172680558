package io.kvorum.scheduler.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The existing nodes in the order of the search, and their labels by key. These views are built on first use after a node was
 * added or removed or its labels or taints changed. Not thread-safe.
 */
public final class Nodes {
    /** A cluster of up to this many nodes is searched completely, in the order of the names. */
    public static final int MIN_SAMPLE = 100;

    public static final String ZONE = "topology.kubernetes.io/zone";

    /** A cache of views that has this many entries is cleared. */
    private static final int MAX_VIEWS = 128;

    private record Topology(String key, NodeScope scope) {}

    private final Map<String, NodeInfo> byName = new TreeMap<>();
    private final Map<String, @Nullable String[]> domains = new HashMap<>();
    private final Map<String, Map<String, List<NodeInfo>>> byLabel = new HashMap<>();
    private final Map<Topology, Integer> domainCounts = new HashMap<>();
    private NodeInfo @Nullable [] order;

    Nodes() {}

    public int size() {
        return byName.size();
    }

    public Optional<NodeInfo> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the nodes by name; in a large cluster the zones alternate, so that a sample covers all of them. Do not change the array. */
    public NodeInfo[] inOrder() {
        if (order == null) {
            NodeInfo[] all = (size() > MIN_SAMPLE ? alternatingZones() : byName.values()).toArray(new NodeInfo[0]);
            for (int index = 0; index < all.length; index++) {
                all[index].moveTo(index);
            }
            order = all;
        }
        return order;
    }

    /** Returns each node's value of a label, by {@link NodeInfo#position}. Do not change the array. */
    public @Nullable String[] domains(String key) {
        @Nullable String[] values = domains.get(key);
        if (values == null) {
            NodeInfo[] all = inOrder();
            values = new String[all.length];
            for (int index = 0; index < all.length; index++) {
                values[index] = all[index].labels().get(key);
            }
            bounded(domains).put(key, values);
        }
        return values;
    }

    public List<NodeInfo> withLabel(String key, String value) {
        Map<String, List<NodeInfo>> byValue = byLabel.get(key);
        if (byValue == null) {
            byValue = new HashMap<>();
            for (NodeInfo node : inOrder()) {
                String label = node.labels().get(key);
                if (label != null) {
                    byValue.computeIfAbsent(label, _ -> new ArrayList<>(1)).add(node);
                }
            }
            bounded(byLabel).put(key, byValue);
        }
        return byValue.getOrDefault(value, List.of());
    }

    /** Returns the number of different values that a label has on the nodes in scope. */
    public int domainCount(String key, NodeScope scope) {
        Topology topology = new Topology(key, scope);
        Integer count = domainCounts.get(topology);
        if (count == null) {
            Set<String> values = new HashSet<>();
            for (NodeInfo node : inOrder()) {
                String value = node.labels().get(key);
                if (value != null && scope.contains(node)) {
                    values.add(value);
                }
            }
            count = values.size();
            bounded(domainCounts).put(topology, count);
        }
        return count;
    }

    void put(NodeInfo node) {
        byName.put(node.name(), node);
        dropViews();
    }

    void remove(NodeInfo node) {
        byName.remove(node.name());
        dropViews();
    }

    private void dropViews() {
        order = null;
        domains.clear();
        byLabel.clear();
        domainCounts.clear();
    }

    private Collection<NodeInfo> alternatingZones() {
        Map<String, List<NodeInfo>> byZone = new LinkedHashMap<>();
        for (NodeInfo node : byName.values()) {
            byZone.computeIfAbsent(node.labels().getOrDefault(ZONE, ""), _ -> new ArrayList<>())
                    .add(node);
        }
        List<NodeInfo> all = new ArrayList<>(size());
        for (int round = 0; !byZone.isEmpty(); round++) {
            for (Iterator<List<NodeInfo>> zones = byZone.values().iterator(); zones.hasNext(); ) {
                List<NodeInfo> zone = zones.next();
                all.add(zone.get(round));
                if (zone.size() == round + 1) {
                    zones.remove();
                }
            }
        }
        return all;
    }

    private static <K, V> Map<K, V> bounded(Map<K, V> cache) {
        if (cache.size() >= MAX_VIEWS) {
            cache.clear();
        }
        return cache;
    }
}
