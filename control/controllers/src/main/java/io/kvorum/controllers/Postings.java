package io.kvorum.controllers;

import io.kvorum.client.ObjectKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An inverted index from terms to object keys. Not thread-safe. */
final class Postings {
    private final Map<Term, Set<ObjectKey>> keys = new HashMap<>();

    void add(List<Term> terms, ObjectKey key) {
        for (Term term : terms) {
            keys.computeIfAbsent(term, _ -> new HashSet<>(2)).add(key);
        }
    }

    void remove(List<Term> terms, ObjectKey key) {
        for (Term term : terms) {
            Set<ObjectKey> known = keys.get(term);
            if (known != null && known.remove(key) && known.isEmpty()) {
                keys.remove(term);
            }
        }
    }

    int count(Term term) {
        return keys.getOrDefault(term, Set.of()).size();
    }

    List<ObjectKey> under(List<Term> terms) {
        List<ObjectKey> found = new ArrayList<>();
        for (Term term : terms) {
            found.addAll(keys.getOrDefault(term, Set.of()));
        }
        return found;
    }
}
