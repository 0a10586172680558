package io.kvorum.status.rule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A flag whose value on one server differs from the value that most servers have.
 *
 * @param others the servers that have the usual value
 */
public record FlagDifference(String flag, String node, String value, String usual, List<String> others) {
    /** Marks the name of a flag that may differ on purpose, so that a difference is only advice. */
    public static final String ADVISORY = "site:";

    /** Compares each flag among the servers that report it. */
    public static List<FlagDifference> among(Map<String, ? extends Map<String, String>> flagsByNode) {
        SortedMap<String, SortedMap<String, String>> valuesByFlag = new TreeMap<>();
        flagsByNode.forEach((node, flags) -> flags.forEach((flag, value) ->
                valuesByFlag.computeIfAbsent(flag, _ -> new TreeMap<>()).put(node, value)));
        List<FlagDifference> differences = new ArrayList<>();
        valuesByFlag.forEach((flag, values) -> {
            String usual = Collections.max(
                    values.values(), Comparator.comparingInt(value -> Collections.frequency(values.values(), value)));
            List<String> others = values.keySet().stream()
                    .filter(node -> usual.equals(values.get(node)))
                    .toList();
            values.forEach((node, value) -> {
                if (!value.equals(usual)) {
                    differences.add(new FlagDifference(flag, node, value, usual, others));
                }
            });
        });
        return differences;
    }

    public String name() {
        return flag.replace(ADVISORY, "");
    }

    public boolean isAdvice() {
        return flag.startsWith(ADVISORY);
    }

    public String describe() {
        return "--%s is %s on %s, but %s on %s"
                .formatted(name(), shown(value), node, shown(usual), String.join(", ", others));
    }

    private static String shown(String value) {
        return value.isEmpty() ? "not set" : '"' + value + '"';
    }
}
