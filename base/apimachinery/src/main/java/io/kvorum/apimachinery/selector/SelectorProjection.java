package io.kvorum.apimachinery.selector;

import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.codec.ObjectScanner;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Bytes;
import io.kvorum.model.ManagedFieldsText;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reduces an object's JSON to its labels and selectable fields, which a {@link Selection} matches as it would the object. Name and
 * namespace are left out, so that consecutive objects with the same labels share one projection. Thread-safe.
 */
public final class SelectorProjection {
    private static final String NAME = "metadata.name";
    private static final String NAMESPACE = "metadata.namespace";

    private final Set<String> paths;
    private final ObjectScanner scanner;
    private volatile Bytes last = Bytes.EMPTY;

    public SelectorProjection(FieldLabels fields) {
        this.paths = fields.paths();
        this.scanner = new ObjectScanner(paths.stream()
                .filter(path -> !path.equals(NAME) && !path.equals(NAMESPACE))
                .toList());
    }

    /**
     * Returns true if the projection has all fields that the selection uses. Returns false for a field that became selectable after the
     * projection was created, or that is selectable only in another version of the resource.
     */
    public boolean covers(Selection selection) {
        return !selection.needsConversion() && paths.containsAll(selection.paths());
    }

    public Bytes of(Bytes json) {
        ObjectScanner.Scanned scanned = scanner.scan(ManagedFieldsText.without(json));
        ObjectNode reduced = Tree.object();
        scanned.labels()
                .forEach((key, value) -> reduced.withObjectProperty("metadata")
                        .withObjectProperty("labels")
                        .put(key, value));
        scanned.fields().forEach((path, value) -> {
            List<String> steps = List.of(path.split("\\."));
            ObjectNode parent = reduced;
            for (String step : steps.subList(0, steps.size() - 1)) {
                parent = parent.withObjectProperty(step);
            }
            parent.put(steps.getLast(), value);
        });
        Bytes projection = JsonText.stored(reduced);
        Bytes shared = last;
        if (projection.equals(shared)) {
            return shared;
        }
        last = projection;
        return projection;
    }

    /**
     * Returns the labels and all selectable fields of an object or its projection. They suffice for any selection for which {@link
     * #covers} returns true.
     *
     * @param namespace empty for a cluster-scoped object
     */
    public ObjectScanner.Scanned attributes(Bytes json, String namespace, String name) {
        ObjectScanner.Scanned scanned = scanner.scan(ManagedFieldsText.without(json));
        scanned.fields().put(NAME, name);
        scanned.fields().put(NAMESPACE, namespace);
        return scanned;
    }
}
