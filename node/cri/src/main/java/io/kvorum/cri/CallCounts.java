package io.kvorum.cri;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the calls to the container runtime, and the failed ones, by operation. Thread-safe. */
public final class CallCounts {
    /** @param operation as upstream's metrics name it, such as {@code run_podsandbox} */
    public record Count(String operation, long calls, long failures) {
        private Count plus(boolean isFailure) {
            return new Count(operation, calls + 1, failures + (isFailure ? 1 : 0));
        }
    }

    private final SortedMap<String, Count> byName = new TreeMap<>();

    synchronized void add(String name, boolean isFailure) {
        Count before = byName.computeIfAbsent(name, fresh -> new Count(operation(fresh), 0, 0));
        byName.put(name, before.plus(isFailure));
    }

    public synchronized List<Count> all() {
        return List.copyOf(byName.values());
    }

    private static String operation(String name) {
        return name.replace("PodSandbox", "Podsandbox")
                .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
                .toLowerCase(Locale.ROOT);
    }
}
