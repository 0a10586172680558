package io.kvorum.membership;

import io.kvorum.store.Store;
import java.util.List;
import java.util.stream.Stream;

/** The names of the servers that were last replaced automatically. */
public record ReplacedNodes(List<String> names) {
    private static final int MAX_NAMES = 50;

    public static SharedRecord<ReplacedNodes> in(Store store) {
        return new SharedRecord<>(
                store, "/kvorum/site/replaced-nodes", ReplacedNodes.class, new ReplacedNodes(List.of()));
    }

    ReplacedNodes with(String name) {
        return new ReplacedNodes(Stream.concat(Stream.of(name), names.stream())
                .distinct()
                .limit(MAX_NAMES)
                .toList());
    }
}
