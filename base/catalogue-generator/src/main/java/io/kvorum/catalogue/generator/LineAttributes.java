package io.kvorum.catalogue.generator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code name=value} pairs at the end of a line in an input file of the generator. A bare word is its own value. An underscore in a
 * list means a space.
 */
final class LineAttributes {
    private LineAttributes() {}

    static Map<String, String> parse(String[] words, int from) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String word : List.of(words).subList(from, words.length)) {
            int equals = word.indexOf('=');
            if (equals < 0) {
                pairs.put(word, "");
            } else {
                pairs.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return pairs;
    }

    static List<String> list(Map<String, String> pairs, String name) {
        String value = pairs.get(name);
        return value == null ? List.of() : List.of(value.replace('_', ' ').split(",", -1));
    }
}
