package io.kvorum.scheduler.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An index of items by scope, such as a namespace, and label. Empty buckets are removed. Not thread-safe. */
public final class LabelIndex<T> {
    /** The key and value of the bucket for items that are filed under no label. */
    public static final String NO_LABEL = "";

    private final Map<String, Map<String, Map<String, Set<T>>>> scopes = new HashMap<>();

    public void add(String scope, String key, String value, T item) {
        scopes.computeIfAbsent(scope, _ -> new HashMap<>())
                .computeIfAbsent(key, _ -> new HashMap<>())
                .computeIfAbsent(value, _ -> HashSet.newHashSet(1))
                .add(item);
    }

    public void remove(String scope, String key, String value, T item) {
        Map<String, Map<String, Set<T>>> keys = scopes.get(scope);
        Map<String, Set<T>> values = keys == null ? null : keys.get(key);
        Set<T> items = values == null ? null : values.get(value);
        if (keys == null || values == null || items == null || !items.remove(item) || !items.isEmpty()) {
            return;
        }
        values.remove(value);
        if (values.isEmpty()) {
            keys.remove(key);
        }
        if (keys.isEmpty()) {
            scopes.remove(scope);
        }
    }

    Set<String> scopes() {
        return scopes.keySet();
    }

    Set<T> get(String scope, String key, String value) {
        return scopes.getOrDefault(scope, Map.of()).getOrDefault(key, Map.of()).getOrDefault(value, Set.of());
    }

    /** Appends the items that are filed under one of these labels or under none. */
    public void collect(String scope, Map<String, String> labels, List<T> found) {
        Map<String, Map<String, Set<T>>> keys = scopes.get(scope);
        if (keys == null) {
            return;
        }
        if (keys.size() <= labels.size()) {
            for (Map.Entry<String, Map<String, Set<T>>> key : keys.entrySet()) {
                append(key.getValue(), key.getKey().equals(NO_LABEL) ? NO_LABEL : labels.get(key.getKey()), found);
            }
            return;
        }
        append(keys.get(NO_LABEL), NO_LABEL, found);
        for (Map.Entry<String, String> label : labels.entrySet()) {
            append(keys.get(label.getKey()), label.getValue(), found);
        }
    }

    private void append(@Nullable Map<String, Set<T>> values, @Nullable String value, List<T> found) {
        Set<T> items = values == null || value == null ? null : values.get(value);
        if (items != null) {
            for (T item : items) {
                found.add(item);
            }
        }
    }
}
