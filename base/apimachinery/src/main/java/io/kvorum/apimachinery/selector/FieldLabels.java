package io.kvorum.apimachinery.selector;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The selectable fields of a kind, and their paths in the stored object. Immutable. */
public final class FieldLabels {
    /** The name and namespace, which are selectable for every kind. */
    public static final FieldLabels METADATA =
            new FieldLabels(false, new TreeMap<>(), Set.of()).plain("metadata.name", "metadata.namespace");

    /**
     * The source of a selectable field's value.
     *
     * @param paths the first one that is present and not empty is used
     * @param absent the value if there is none
     */
    private record Source(List<String> paths, String absent) {}

    private final boolean hasOwnFields;
    private final SortedMap<String, Source> sources;
    private final Set<String> rejected;

    private FieldLabels(boolean hasOwnFields, SortedMap<String, Source> sources, Set<String> rejected) {
        this.rejected = rejected;
        this.hasOwnFields = hasOwnFields;
        this.sources = sources;
    }

    /** Name and namespace, to which a kind adds its own fields. */
    public static FieldLabels own() {
        return new FieldLabels(true, METADATA.sources, Set.of());
    }

    /** Adds selectable fields whose label is their path. */
    public FieldLabels plain(String... labels) {
        return withAbsent("", labels);
    }

    /** @param absent the value used for a field that the object does not have */
    public FieldLabels withAbsent(String absent, String... labels) {
        FieldLabels more = this;
        for (String label : labels) {
            more = more.from(label, absent, label);
        }
        return more;
    }

    /**
     * Adds a selectable field whose value is at other paths.
     *
     * @param paths the first one that is present and not empty is used
     */
    public FieldLabels from(String label, String absent, String... paths) {
        SortedMap<String, Source> more = new TreeMap<>(sources);
        more.put(label, new Source(List.of(paths), absent));
        return new FieldLabels(hasOwnFields, more, rejected);
    }

    /** Rejects selectors that name these labels. Their paths are still indexed, for other versions of the same objects. */
    public FieldLabels without(String... labels) {
        Set<String> more = new HashSet<>(rejected);
        more.addAll(List.of(labels));
        return new FieldLabels(hasOwnFields, sources, more);
    }

    /**
     * Checks that the selector uses only supported fields.
     *
     * @throws MalformedSelector with upstream's error message
     */
    public FieldSelector check(FieldSelector selector) {
        for (FieldSelector.Term term : selector.terms()) {
            if (!sources.containsKey(term.field()) || rejected.contains(term.field())) {
                throw new MalformedSelector(
                        hasOwnFields
                                ? "field label not supported: " + term.field()
                                : "\"%s\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
                                        .formatted(term.field()));
            }
        }
        return selector;
    }

    /** The paths of all selectable fields. */
    Set<String> paths() {
        Set<String> paths = new LinkedHashSet<>();
        sources.values().forEach(source -> paths.addAll(source.paths()));
        return paths;
    }

    /** Returns the paths that must be read from an object to evaluate the selector. */
    Set<String> paths(FieldSelector selector) {
        Set<String> paths = new LinkedHashSet<>();
        for (FieldSelector.Term term : selector.terms()) {
            Source source = sources.get(term.field());
            if (source != null) {
                paths.addAll(source.paths());
            }
        }
        return paths;
    }

    /** Returns the value of a field label, given the object's values keyed by path. */
    String value(String label, Map<String, String> fields) {
        Source source = sources.get(label);
        if (source == null) {
            return "";
        }
        for (String path : source.paths()) {
            String value = fields.getOrDefault(path, "");
            if (!value.isEmpty()) {
                return value;
            }
        }
        return source.absent();
    }

    @Override
    public String toString() {
        return sources.keySet().toString();
    }
}
