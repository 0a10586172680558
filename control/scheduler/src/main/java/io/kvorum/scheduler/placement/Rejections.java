package io.kvorum.scheduler.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the nodes that were rejected for each reason. Not thread-safe. */
final class Rejections {
    private final Map<String, int[]> nodes = new HashMap<>();

    void add(List<String> reasons) {
        for (int index = 0; index < reasons.size(); index++) {
            nodes.computeIfAbsent(reasons.get(index), _ -> new int[1])[0]++;
        }
    }

    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        nodes.forEach((reason, count) -> counts.put(reason, count[0]));
        return counts;
    }
}
