package io.kvorum.scheduler.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Counts of the placed pods that match a selector, per topology domain. A count is computed from a label index on first use and
 * then updated with each pod. Not thread-safe.
 */
final class PodCounts {
    /** Beyond this many counts, the least recently used one is dropped. */
    private static final int MAX_COUNTS = 1024;

    private record Query(PodSelector selector, String topologyKey, NodeScope scope) {}

    private record Counter(Query query, DomainCounts counts) {
        void count(PodInfo pod, int sign) {
            if (query.scope.isAll() || query.scope.contains(pod.node())) {
                counts.add(pod.node().labels().get(query.topologyKey), sign);
            }
        }
    }

    private final LabelIndex<PodInfo> pods = new LabelIndex<>();
    private final SelectorIndex<Counter> bySelector = new SelectorIndex<>();
    private final LinkedHashMap<Query, SelectorIndex.Entry<Counter>> counters = new LinkedHashMap<>(16, 0.75f, true);
    private final Function<String, Map<String, String>> namespaceLabels;

    PodCounts(Function<String, Map<String, String>> namespaceLabels) {
        this.namespaceLabels = namespaceLabels;
    }

    DomainCounts of(PodSelector selector, String topologyKey, NodeScope scope) {
        Query query = new Query(selector, topologyKey, scope);
        SelectorIndex.Entry<Counter> entry = counters.get(query);
        if (entry == null) {
            if (counters.size() >= MAX_COUNTS) {
                bySelector.remove(counters.pollFirstEntry().getValue());
            }
            entry = bySelector.add(selector, compute(query));
            counters.put(query, entry);
        }
        return entry.item().counts;
    }

    void count(PodInfo pod, int sign) {
        file(pod, LabelIndex.NO_LABEL, LabelIndex.NO_LABEL, sign);
        for (Map.Entry<String, String> label : pod.labels().entrySet()) {
            file(pod, label.getKey(), label.getValue(), sign);
        }
        for (Counter counter : bySelector.matching(pod, namespaceLabels.apply(pod.namespace()))) {
            counter.count(pod, sign);
        }
    }

    /** Drops the counts that depend on the labels of a namespace. */
    void namespaceChanged(String namespace) {
        if (!pods.scopes().contains(namespace)) {
            return;
        }
        for (Iterator<SelectorIndex.Entry<Counter>> all = counters.values().iterator(); all.hasNext(); ) {
            SelectorIndex.Entry<Counter> entry = all.next();
            if (entry.item().query.selector.namespaces().stream().anyMatch(each -> each.selector() != null)) {
                bySelector.remove(entry);
                all.remove();
            }
        }
    }

    private void file(PodInfo pod, String key, String value, int sign) {
        if (sign > 0) {
            pods.add(pod.namespace(), key, value, pod);
        } else {
            pods.remove(pod.namespace(), key, value, pod);
        }
    }

    private Counter compute(Query query) {
        Counter counter = new Counter(query, new DomainCounts());
        for (String namespace : Objects.requireNonNullElse(query.selector.namedNamespaces(), pods.scopes())) {
            Map<String, String> labels = namespaceLabels.apply(namespace);
            for (Set<PodInfo> bucket : candidates(query.selector, namespace)) {
                for (PodInfo pod : bucket) {
                    if (query.selector.matches(pod, labels)) {
                        counter.count(pod, 1);
                    }
                }
            }
        }
        return counter;
    }

    /** Returns the pods with the rarest label that the selector requires. */
    private List<Set<PodInfo>> candidates(PodSelector selector, String namespace) {
        List<Set<PodInfo>> best = List.of(pods.get(namespace, LabelIndex.NO_LABEL, LabelIndex.NO_LABEL));
        int fewest = best.getFirst().size();
        for (PodSelector.Requirement requirement : selector.requirements()) {
            if (requirement.isIn()) {
                List<Set<PodInfo>> buckets = new ArrayList<>();
                int size = 0;
                for (String value : requirement.values()) {
                    buckets.add(pods.get(namespace, requirement.key(), value));
                    size += buckets.getLast().size();
                }
                if (size < fewest) {
                    fewest = size;
                    best = buckets;
                }
            }
        }
        return best;
    }
}
