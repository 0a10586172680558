package io.kvorum.nodestate.replaced;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Selects the kept data that is erased before its time. Pure functions of entries that are sorted with the oldest first. */
final class ErasureOrder {
    /** The limit on the entries of a node, which bounds its memory and its hourly writes. */
    static final int MAX_ENTRIES = 1000;

    /** A namespace with more entries on a disk loses those first, so that its deletions do not displace the data of others. */
    static final int FAIR_ENTRIES = 10;

    private ErasureOrder() {}

    /** Returns the entries that free the needed amount, without any that it does not take; none if all of them would not suffice. */
    static List<KeptEntry> toFree(List<KeptEntry> entries, ToLongFunction<KeptEntry> size, long needed) {
        List<KeptEntry> selected = new ArrayList<>();
        long freed = 0;
        for (KeptEntry entry : inOrder(entries)) {
            if (freed < needed) {
                selected.add(entry);
                freed += size.applyAsLong(entry);
            }
        }
        if (freed < needed) {
            return List.of();
        }
        for (int index = selected.size() - 1; index >= 0; index--) {
            if (freed - size.applyAsLong(selected.get(index)) >= needed) {
                freed -= size.applyAsLong(selected.remove(index));
            }
        }
        return selected;
    }

    private static List<KeptEntry> inOrder(List<KeptEntry> entries) {
        Map<String, List<KeptEntry>> namespaces = byNamespace(entries);
        return entries.stream()
                .sorted(Comparator.comparing(entry -> entry.origin().namespace().isEmpty()
                        || namespaces
                                        .getOrDefault(entry.origin().namespace(), List.of())
                                        .size()
                                <= FAIR_ENTRIES))
                .toList();
    }

    /** Returns the entries beyond the limit. Each is the smallest of the namespace that has the most. */
    static List<KeptEntry> beyondLimit(List<KeptEntry> entries) {
        Comparator<KeptEntry> bySize = Comparator.comparingLong(KeptEntry::bytes);
        List<List<KeptEntry>> namespaces = new ArrayList<>(byNamespace(entries).values());
        namespaces.forEach(own -> own.sort(bySize));
        List<KeptEntry> selected = new ArrayList<>();
        while (entries.size() - selected.size() > MAX_ENTRIES) {
            selected.add(namespaces.stream()
                    .filter(own -> !own.isEmpty())
                    .max(Comparator.<List<KeptEntry>>comparingInt(List::size)
                            .thenComparing(List::getFirst, bySize.reversed()))
                    .orElseThrow()
                    .removeFirst());
        }
        return selected;
    }

    private static Map<String, List<KeptEntry>> byNamespace(List<KeptEntry> entries) {
        return entries.stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.origin().namespace(), TreeMap::new, Collectors.toCollection(ArrayList::new)));
    }
}
