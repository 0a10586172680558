package io.kvorum.controllers;

import io.kvorum.client.ObjectKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An inverted index from terms to object keys. Not thread-safe. */
final class InvertedIndex {
    private final Map<IndexTerm, Set<ObjectKey>> keys = new HashMap<>();

    void add(List<IndexTerm> terms, ObjectKey key) {
        for (IndexTerm term : terms) {
            keys.computeIfAbsent(term, _ -> new HashSet<>(2)).add(key);
        }
    }

    void remove(List<IndexTerm> terms, ObjectKey key) {
        for (IndexTerm term : terms) {
            Set<ObjectKey> known = keys.get(term);
            if (known != null && known.remove(key) && known.isEmpty()) {
                keys.remove(term);
            }
        }
    }

    int count(IndexTerm term) {
        return keys.getOrDefault(term, Set.of()).size();
    }

    List<ObjectKey> under(List<IndexTerm> terms) {
        List<ObjectKey> found = new ArrayList<>();
        for (IndexTerm term : terms) {
            found.addAll(keys.getOrDefault(term, Set.of()));
        }
        return found;
    }
}
