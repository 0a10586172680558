package io.kvorum.ingress;

import io.kvorum.model.NearestSpelling;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys that Traefik's Helm chart defines. Immutable. */
final class ChartKeys {
    private static final List<Key> KEYS = JsonTrees.resource("chart-keys.txt")
            .lines()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .flatMap(ChartKeys::parse)
            .toList();

    /** @param isOpen true if the key may have any keys below it */
    private record Key(List<String> segments, boolean isOpen, boolean isHarmless) {
        static Key of(String section, String key) {
            String name = (section.isEmpty() ? "" : section + ".")
                    + key.replace("~", "").replace(".**", "");
            return new Key(List.of(name.split("\\.")), key.endsWith(".**"), key.startsWith("~"));
        }

        /** Returns true if the path is this key, one of its sections, or a key that it may contain. */
        boolean covers(List<String> path) {
            return (isOpen || path.size() <= segments.size())
                    && IntStream.range(0, Math.min(path.size(), segments.size()))
                            .allMatch(i -> segments.get(i).equals("*")
                                    || segments.get(i).equals(path.get(i)));
        }

        /** Replaces each {@code *} with the name that the path has in the same section. */
        List<String> withNamesOf(List<String> path) {
            List<String> named = new ArrayList<>(segments);
            for (int i = 0; i < named.size(); i++) {
                if (named.get(i).equals("*")) {
                    named.set(i, i < path.size() - 1 && covers(path.subList(0, i)) ? path.get(i) : "NAME");
                }
            }
            return named;
        }
    }

    private ChartKeys() {}

    private static Stream<Key> parse(String line) {
        String[] parts = line.split(": ", 2);
        return Stream.of(parts[0].split(" "))
                .flatMap(section -> Stream.of(parts[1].split(" ")).map(key -> Key.of(section, key)));
    }

    static boolean isDefined(List<String> path) {
        return KEYS.stream().anyMatch(key -> key.covers(path));
    }

    /** Returns true if ignoring the key cannot remove a restriction. */
    static boolean isHarmless(List<String> path) {
        return KEYS.stream()
                .anyMatch(key -> key.isHarmless()
                        && key.covers(path)
                        && path.size() >= key.segments().size());
    }

    /** Returns the defined key that is most similar to an unknown one, or the key for Traefik's own options. */
    static String nearest(List<String> path) {
        if (respelled(path).isEmpty() && KnownOptions.contain(String.join(".", path))) {
            return "additionalArguments";
        }
        return String.join(
                ".",
                withMissingSection(path)
                        .or(() -> respelled(path))
                        .orElseGet(() -> KEYS.stream()
                                .map(key -> key.withNamesOf(path))
                                .min(Comparator.comparingInt(key -> distance(path, key)))
                                .orElseThrow()));
    }

    /** Finds a key of which the path lacks only the first segment. A short path would match too many. */
    private static Optional<List<String>> withMissingSection(List<String> path) {
        return KEYS.stream()
                .filter(key -> path.size() > 2 && key.segments().size() == path.size() + 1)
                .flatMap(key -> Stream.of(Stream.concat(Stream.of(key.segments().getFirst()), path.stream())
                                .toList())
                        .filter(key::covers))
                .findFirst();
    }

    /** Corrects the spelling of each segment; empty if a segment resembles no key of its section. */
    private static Optional<List<String>> respelled(List<String> path) {
        List<String> corrected = new ArrayList<>();
        for (String segment : path) {
            List<String> section = List.copyOf(corrected);
            corrected.add(segment);
            if (!isDefined(corrected)) {
                List<String> siblings = KEYS.stream()
                        .filter(key -> key.segments().size() > section.size() && key.covers(section))
                        .map(key -> key.segments().get(section.size()))
                        .distinct()
                        .toList();
                boolean isOnlyChoice = siblings.size() == 1 && corrected.size() == path.size();
                Optional<String> sibling = isOnlyChoice
                        ? Optional.of(siblings.getFirst())
                        : NearestSpelling.of(segment, siblings.stream());
                if (sibling.isEmpty()) {
                    return Optional.empty();
                }
                corrected.set(section.size(), sibling.get());
            }
        }
        return Optional.of(corrected);
    }

    /** Gives more weight to the last segments, to find a key whose section is wrong or missing. */
    private static int distance(List<String> a, List<String> b) {
        if (a.size() < b.size() && b.subList(b.size() - a.size(), b.size()).equals(a)) {
            return b.size() - a.size();
        }
        return distance(String.join(".", a), String.join(".", b)) + 2 * distance(a.getLast(), b.getLast());
    }

    private static int distance(String a, String b) {
        return NearestSpelling.distance(a.toLowerCase(Locale.ROOT), b.toLowerCase(Locale.ROOT));
    }
}
