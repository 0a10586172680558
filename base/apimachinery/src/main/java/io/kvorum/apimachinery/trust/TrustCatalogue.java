package io.kvorum.apimachinery.trust;

import io.kvorum.model.Invariant;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The fields that built-in code acts on, from {@code trust-catalogue.txt}. Immutable. */
public final class TrustCatalogue {
    private static final String ALL_RESOURCES = "*";

    private final List<TrustEntry> entries = new ArrayList<>();
    private final Map<String, List<TrustEntry>> byResource = new HashMap<>();
    private final List<TrustEntry> general;

    private TrustCatalogue(String text) {
        List<String> lines = text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        int begin = 0;
        for (int end = 1; end <= lines.size(); end++) {
            if (end == lines.size() || !lines.get(end).startsWith(" ")) {
                entries.add(entry(lines.get(begin), lines.subList(begin + 1, end)));
                begin = end;
            }
        }
        for (TrustEntry entry : entries) {
            for (String resource : entry.resources()) {
                byResource.computeIfAbsent(resource, _ -> new ArrayList<>()).add(entry);
            }
        }
        general = List.copyOf(Objects.requireNonNull(byResource.remove(ALL_RESOURCES)));
        for (var own : byResource.entrySet()) {
            own.getValue().addAll(general);
            own.setValue(List.copyOf(own.getValue()));
        }
    }

    public static TrustCatalogue load() {
        try (InputStream in = Objects.requireNonNull(TrustCatalogue.class.getResourceAsStream("trust-catalogue.txt"))) {
            return new TrustCatalogue(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<TrustEntry> entries() {
        return List.copyOf(entries);
    }

    /** Returns the entries of a resource such as {@code deployments.apps}, followed by those of all resources. */
    public List<TrustEntry> entriesOf(String resource) {
        return byResource.getOrDefault(resource, general);
    }

    private static TrustEntry entry(String heading, List<String> lines) {
        String[] columns = heading.split(";", 4);
        Invariant.check(
                columns.length == 4 && !lines.isEmpty(), "incomplete entry of the trust catalogue: %s", heading);
        List<ObjectField> fields = new ArrayList<>();
        for (String line : lines) {
            String[] words = line.strip().split(" ");
            for (int i = 1; i < words.length; i++) {
                fields.add(new ObjectField(ObjectField.Type.valueOf(constant(words[0])), words[i]));
            }
        }
        return new TrustEntry(
                List.of(columns[0].split(" ")),
                TrustEntry.Writer.valueOf(constant(columns[1])),
                TrustEntry.Reach.valueOf(constant(columns[2])),
                columns[3].strip(),
                fields);
    }

    private static String constant(String text) {
        return text.strip().replace(' ', '_').toUpperCase(Locale.ROOT);
    }
}
