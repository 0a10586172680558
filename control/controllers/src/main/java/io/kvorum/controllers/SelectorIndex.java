package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LabelSelectors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the objects of a namespaced kind, such as Services, whose selector selects a given object. Thread-safe. */
public final class SelectorIndex {
    private record Entry(LabelSelector selector, List<IndexTerm> terms) {}

    private final Map<ObjectKey, Entry> entries = new HashMap<>();
    private final InvertedIndex postings = new InvertedIndex();

    /** Sets the selector of an object. Null removes it. */
    public synchronized void put(ObjectKey key, @Nullable LabelSelector selector) {
        Entry known = entries.get(key);
        if (known != null) {
            if (known.selector.equals(selector)) {
                return;
            }
            entries.remove(key);
            postings.remove(known.terms, key);
        }
        if (selector != null) {
            List<IndexTerm> terms = IndexTerm.rarest(key.namespace(), selector, postings::count);
            entries.put(key, new Entry(selector, terms));
            postings.add(terms, key);
        }
    }

    public synchronized List<ObjectKey> selecting(HasMetadata object) {
        if (entries.isEmpty()) {
            return List.of();
        }
        List<ObjectKey> found = candidates(object);
        found.removeIf(key -> !LabelSelectors.matches(
                Objects.requireNonNull(entries.get(key)).selector,
                object.getMetadata().getLabels()));
        return found;
    }

    synchronized List<ObjectKey> candidates(HasMetadata object) {
        return postings.under(IndexTerm.of(object));
    }
}
