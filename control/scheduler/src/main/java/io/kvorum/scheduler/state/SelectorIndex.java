package io.kvorum.scheduler.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the selectors that match a pod without testing all of them: each selector is indexed by one label that it requires. Not
 * thread-safe.
 */
public final class SelectorIndex<T> {
    private static final String ANY_NAMESPACE = "";

    /** An item with its selector and the buckets that hold it. */
    public static final class Entry<T> {
        private final PodSelector selector;
        private final T item;
        private final Set<String> namespaces;
        private String key = LabelIndex.NO_LABEL;
        private Set<String> values = Set.of(LabelIndex.NO_LABEL);

        private Entry(PodSelector selector, T item) {
            this.selector = selector;
            this.item = item;
            this.namespaces = Objects.requireNonNullElse(selector.namedNamespaces(), Set.of(ANY_NAMESPACE));
        }

        public T item() {
            return item;
        }
    }

    private final LabelIndex<Entry<T>> index = new LabelIndex<>();

    /** Indexes the item by the required label that has the fewest other items, because many selectors may share one label. */
    public Entry<T> add(PodSelector selector, T item) {
        Entry<T> entry = new Entry<>(selector, item);
        int fewest = Integer.MAX_VALUE;
        for (PodSelector.Requirement requirement : selector.requirements()) {
            int size = requirement.isIn() ? size(entry.namespaces, requirement) : Integer.MAX_VALUE;
            if (size < fewest) {
                fewest = size;
                entry.key = requirement.key();
                entry.values = requirement.values();
            }
        }
        for (String namespace : entry.namespaces) {
            for (String value : entry.values) {
                index.add(namespace, entry.key, value, entry);
            }
        }
        return entry;
    }

    public void remove(Entry<T> entry) {
        for (String namespace : entry.namespaces) {
            for (String value : entry.values) {
                index.remove(namespace, entry.key, value, entry);
            }
        }
    }

    /** @param namespaceLabels the labels of the pod's namespace */
    public List<T> matching(PodInfo pod, Map<String, String> namespaceLabels) {
        if (index.scopes().isEmpty()) {
            return List.of();
        }
        List<Entry<T>> candidates = new ArrayList<>();
        index.collect(pod.namespace(), pod.labels(), candidates);
        index.collect(ANY_NAMESPACE, pod.labels(), candidates);
        List<T> found = new ArrayList<>(candidates.size());
        for (Entry<T> candidate : candidates) {
            if (candidate.selector.matches(pod, namespaceLabels)) {
                found.add(candidate.item);
            }
        }
        return found;
    }

    private int size(Set<String> namespaces, PodSelector.Requirement requirement) {
        int size = 0;
        for (String namespace : namespaces) {
            for (String value : requirement.values()) {
                size += index.get(namespace, requirement.key(), value).size();
            }
        }
        return size;
    }
}
