package io.kvorum.apimachinery.selector;

import io.kvorum.apimachinery.codec.ObjectScanner;
import io.kvorum.apimachinery.codec.ObjectScanner.Scanned;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.Bytes;
import io.kvorum.model.ManagedFieldsText;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The label and field selectors of a list or watch request. Immutable. */
public final class Selection {
    public static final Selection EVERYTHING =
            new Selection(LabelSelector.EVERYTHING, FieldSelector.EVERYTHING, FieldLabels.METADATA);

    private final LabelSelector labels;
    private final FieldSelector fields;
    private final FieldLabels known;
    private final Set<String> paths;
    private final ObjectScanner scanner;

    private final @Nullable UnaryOperator<Bytes> conversion;

    private Selection(LabelSelector labels, FieldSelector fields, FieldLabels known) {
        this(labels, fields, known, null);
    }

    private Selection(
            LabelSelector labels, FieldSelector fields, FieldLabels known, @Nullable UnaryOperator<Bytes> conversion) {
        this.conversion = conversion;
        this.labels = labels;
        this.fields = fields;
        this.known = known;
        this.paths = known.paths(fields);
        this.scanner = new ObjectScanner(paths);
    }

    public static Selection of(FieldLabels known, LabelSelector labels, FieldSelector fields) {
        return new Selection(labels, known.check(fields), known);
    }

    /**
     * Parses the query parameters {@code labelSelector} and {@code fieldSelector}. An empty string means no selector.
     *
     * @throws ApiException 400 with upstream's error message
     */
    public static Selection parse(FieldLabels known, String labelSelector, String fieldSelector) {
        try {
            return of(known, LabelSelector.parse(labelSelector), FieldSelector.parse(fieldSelector));
        } catch (MalformedSelector e) {
            throw ApiException.badRequest(e.problem());
        }
    }

    /** Returns a selection that converts stored objects before matching them, if the selector uses fields that a conversion can change. */
    public Selection after(UnaryOperator<Bytes> toServedVersion) {
        return paths.stream().allMatch(path -> path.startsWith("metadata."))
                ? this
                : new Selection(labels, fields, known, toServedVersion);
    }

    boolean needsConversion() {
        return conversion != null;
    }

    public boolean isEverything() {
        return labels.isEverything() && fields.isEverything();
    }

    public FieldSelector fields() {
        return fields;
    }

    Set<String> paths() {
        return paths;
    }

    /** Returns the name that the selector requires, if any. */
    public Optional<String> name() {
        return fields.exact("metadata.name");
    }

    /** Matches the stored JSON of an object without building a tree. */
    public boolean matches(Bytes json) {
        return isEverything() || matches(scan(conversion == null ? json : conversion.apply(json)));
    }

    private Scanned scan(Bytes json) {
        return scanner.scan(ManagedFieldsText.without(json));
    }

    /** The value that a field selector sees for one of its fields. */
    public String value(String field, Scanned scanned) {
        return known.value(field, scanned.fields());
    }

    public boolean matches(Scanned scanned) {
        return labels.matches(scanned.labels()) && fields.matches(label -> known.value(label, scanned.fields()));
    }

    @Override
    public String toString() {
        return "labels [" + labels + "] fields [" + fields + "]";
    }
}
