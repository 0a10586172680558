package io.kvorum.catalogue.generator;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The compression dictionary: the most frequent strings in the schemas. */
final class CompressionDictionary {
    private static final int MAX_BYTES = 24 * 1024;

    private final Map<String, Integer> uses = new TreeMap<>();

    void note(String text) {
        uses.merge(text, 1, Integer::sum);
    }

    /** Returns the dictionary. The strings that save the most space come last, where references to them are shortest. */
    byte[] bytes() {
        List<Map.Entry<String, Integer>> bySaving = uses.entrySet().stream()
                .filter(entry -> entry.getValue() > 1)
                .sorted(Comparator.comparingLong(CompressionDictionary::saving).reversed())
                .toList();
        int length = 0;
        int taken = 0;
        while (taken < bySaving.size() && length + bySaving.get(taken).getKey().length() <= MAX_BYTES) {
            length += bySaving.get(taken++).getKey().length();
        }
        var bytes = new ByteArrayOutputStream();
        bySaving.subList(0, taken)
                .reversed()
                .forEach(entry -> bytes.writeBytes(entry.getKey().getBytes(StandardCharsets.UTF_8)));
        return bytes.toByteArray();
    }

    private static long saving(Map.Entry<String, Integer> entry) {
        return (long) (entry.getValue() - 1) * entry.getKey().length();
    }
}
