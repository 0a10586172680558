package io.kvorum.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Changes lists of conditions, which several programs share. Stateless. */
public final class ConditionLists {
    private ConditionLists() {}

    /** Returns the stored conditions, with the writer's own in place of those of the same types. */
    public static <C> List<C> with(List<C> stored, List<C> own, Function<C, String> type) {
        Map<String, C> byType = new LinkedHashMap<>();
        stored.forEach(condition -> byType.put(type.apply(condition), condition));
        own.forEach(condition -> byType.put(type.apply(condition), condition));
        return new ArrayList<>(byType.values());
    }

    /** Replaces all stored conditions of the owned types with the computed ones, which may come from a stale object. */
    public static <C> List<C> withOwned(List<C> stored, List<C> computed, Set<String> owned, Function<C, String> type) {
        return Stream.concat(
                        stored.stream().filter(condition -> !owned.contains(type.apply(condition))),
                        computed.stream().filter(condition -> owned.contains(type.apply(condition))))
                .toList();
    }
}
