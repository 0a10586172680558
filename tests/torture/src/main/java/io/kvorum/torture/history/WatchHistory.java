package io.kvorum.torture.history;

import io.kvorum.torture.history.Operation.Versioned;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The events of each revision, as received by the watchers of all keys, which must agree. Thread-safe. */
public final class WatchHistory {
    private final Violations verdict;
    private final NavigableMap<Long, Page> pages = new TreeMap<>();

    WatchHistory(Violations verdict) {
        this.verdict = verdict;
    }

    /**
     * A put or delete of a key.
     *
     * @param value empty for a delete
     * @param previous the previous value; empty if there was none or it is compacted
     */
    public record Event(String key, Optional<String> value, long modRevision, Optional<Versioned> previous) {}

    private record Page(List<Event> events, long heardAt) {}

    /** @param heardAt the time at which the watcher received the events */
    public synchronized void told(String watcher, long revision, List<Event> events, long heardAt) {
        Page known = pages.putIfAbsent(revision, new Page(List.copyOf(events), heardAt));
        if (known != null && !same(known.events(), events)) {
            verdict.broken(
                    "all watchers see the same history",
                    "at revision %d %s received %s, another watcher %s"
                            .formatted(revision, watcher, events, known.events()));
        }
    }

    /** Previous values may be compacted for one watcher but not yet for the other. */
    private static boolean same(List<Event> some, List<Event> others) {
        return keys(some).equals(keys(others));
    }

    private static Map<String, Optional<String>> keys(List<Event> events) {
        Map<String, Optional<String>> result = new HashMap<>();
        events.forEach(event -> result.put(event.key(), event.value()));
        return result;
    }

    synchronized long last() {
        return pages.isEmpty() ? 0 : pages.lastKey();
    }

    /** The revisions between the first and the last known one that no watcher received. */
    public synchronized List<Long> gaps() {
        List<Long> gaps = new ArrayList<>();
        long expected = pages.isEmpty() ? 0 : pages.firstKey();
        for (long revision : pages.keySet()) {
            for (; expected < revision; expected++) {
                gaps.add(expected);
            }
            expected++;
        }
        return gaps;
    }

    /** The revision of each key's deletion, and the time at which it was first observed. */
    public synchronized Map<String, Deletion> deletions() {
        Map<String, Deletion> result = new HashMap<>();
        pages.forEach((revision, page) -> page.events().stream()
                .filter(event -> event.value().isEmpty())
                .forEach(event -> result.putIfAbsent(event.key(), new Deletion(revision, page.heardAt()))));
        return result;
    }

    public record Deletion(long revision, long heardAt) {}

    /** Returns each key's values by the revision that wrote them. An empty value is a deletion. */
    public synchronized Map<String, NavigableMap<Long, Optional<String>>> values() {
        Map<String, NavigableMap<Long, Optional<String>>> result = new HashMap<>();
        pages.forEach((revision, page) -> page.events().forEach(event -> {
            NavigableMap<Long, Optional<String>> values = result.computeIfAbsent(event.key(), _ -> new TreeMap<>());
            Map.Entry<Long, Optional<String>> before = values.lastEntry();
            Optional<Versioned> held = before == null
                    ? Optional.empty()
                    : before.getValue().map(value -> new Versioned(value, before.getKey()));
            if (event.previous().isPresent()
                    && before != null
                    && !event.previous().equals(held)) {
                verdict.broken(
                        "an event carries the previous value",
                        "revision %d: %s, but before it was %s".formatted(revision, event, held));
            }
            values.put(revision, event.value());
        }));
        return result;
    }

    synchronized int size() {
        return pages.size();
    }

    /** The history as text, for the failure report. */
    public synchronized List<String> lines() {
        return pages.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue().events())
                .toList();
    }
}
