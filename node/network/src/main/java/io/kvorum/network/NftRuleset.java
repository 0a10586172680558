package io.kvorum.network;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The contents of one nftables table, with the scripts that load it or update it from a previous state. Each script is one transaction.
 * Immutable.
 *
 * @param table its name
 * @param sets by name, including maps
 * @param chains the rules of each chain; the first line of a base chain is its hook, as in {@code type filter hook ...}
 */
public record NftRuleset(String table, SortedMap<String, ElementSet> sets, SortedMap<String, List<String>> chains) {
    private static final String HOOK = "type ";

    /**
     * A set or map.
     *
     * @param type as nft declares it, such as {@code type ipv4_addr : verdict}; never changes for a name
     * @param elements the value of each key, empty in a set; excludes elements that the kernel adds dynamically
     */
    public record ElementSet(String type, SortedMap<String, String> elements) {
        public ElementSet {
            elements = Collections.unmodifiableSortedMap(new TreeMap<>(elements));
        }

        private String kind() {
            return type.contains(" : ") ? "map" : "set";
        }
    }

    public NftRuleset {
        sets = Collections.unmodifiableSortedMap(new TreeMap<>(sets));
        chains = Collections.unmodifiableSortedMap(new TreeMap<>(chains));
    }

    /** A table that does not exist. */
    public static NftRuleset none(String table) {
        return new NftRuleset(table, Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    public long ruleCount() {
        return chains.values().stream()
                .flatMap(List::stream)
                .filter(line -> !line.startsWith(HOOK))
                .count();
    }

    public boolean isEmpty() {
        return chains.isEmpty();
    }

    /** A script that replaces any existing table. */
    public String whole() {
        String removal = "table ip %1$s\ndelete table ip %1$s\n".formatted(table);
        return isEmpty() ? removal : removal + "add table ip " + table + "\n" + steps(none(table));
    }

    /** Returns a script that changes only what differs from the previous ruleset; empty if the two rulesets are equal. */
    public String changeFrom(NftRuleset before) {
        if (equals(before)) {
            return "";
        }
        return isEmpty() || before.isEmpty() ? whole() : steps(before);
    }

    private String steps(NftRuleset before) {
        StringBuilder out = new StringBuilder();
        SortedSet<String> newChains = missing(chains, before.chains);
        SortedSet<String> goneChains = missing(before.chains, chains);
        for (String name : missing(sets, before.sets)) {
            ElementSet set = at(sets, name);
            out.append(command("add " + set.kind(), name + " { " + set.type() + "; }"));
        }
        // Declare all chains before any rule that jumps to one.
        newChains.forEach(name -> out.append(declaration(name)));
        chains.forEach((name, rules) -> {
            List<String> known = before.chains.getOrDefault(name, List.of());
            if (!rules.equals(known)) {
                out.append(known.isEmpty() ? "" : command("flush chain", name));
                rules.stream()
                        .filter(rule -> !rule.startsWith(HOOK))
                        .forEach(rule -> out.append(command("add rule", name + " " + rule)));
            }
        });
        sets.forEach((name, set) -> {
            SortedMap<String, String> known = elementsOf(before, name);
            out.append(elements("delete", name, difference(known, set.elements())));
            out.append(elements("add", name, difference(set.elements(), known)));
        });
        goneChains.forEach(name -> out.append(command("flush chain", name)));
        for (String name : missing(before.sets, sets)) {
            out.append(command("delete " + at(before.sets, name).kind(), name));
        }
        goneChains.forEach(name -> out.append(command("delete chain", name)));
        return out.toString();
    }

    private String declaration(String name) {
        String hook = at(chains, name).stream()
                .filter(line -> line.startsWith(HOOK))
                .findFirst()
                .map(line -> " { " + line + " }")
                .orElse("");
        return command("add chain", name + hook);
    }

    private String elements(String verb, String set, SortedMap<String, String> some) {
        String list = some.entrySet().stream()
                .map(element ->
                        element.getValue().isEmpty() ? element.getKey() : element.getKey() + " : " + element.getValue())
                .collect(Collectors.joining(", "));
        return some.isEmpty() ? "" : command(verb + " element", set + " { " + list + " }");
    }

    private String command(String verb, String what) {
        return verb + " ip " + table + " " + what + "\n";
    }

    private static <T> T at(Map<String, T> map, String name) {
        T found = map.get(name);
        if (found == null) {
            throw new IllegalArgumentException("there is no " + name);
        }
        return found;
    }

    private static SortedMap<String, String> elementsOf(NftRuleset other, String name) {
        ElementSet set = other.sets.get(name);
        return set == null ? Collections.emptySortedMap() : set.elements();
    }

    private static SortedSet<String> missing(SortedMap<String, ?> some, SortedMap<String, ?> others) {
        SortedSet<String> missing = new TreeSet<>(some.keySet());
        missing.removeAll(others.keySet());
        return missing;
    }

    /** The entries of the first map that are missing or different in the second. */
    private static SortedMap<String, String> difference(
            SortedMap<String, String> one, SortedMap<String, String> other) {
        SortedMap<String, String> difference = new TreeMap<>();
        one.forEach((key, value) -> {
            if (!value.equals(other.get(key))) {
                difference.put(key, value);
            }
        });
        return difference;
    }
}
