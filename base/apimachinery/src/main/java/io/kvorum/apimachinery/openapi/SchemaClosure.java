package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.type.Catalogue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The schemas that a set of paths references, directly or transitively. */
final class SchemaClosure {
    private final Catalogue catalogue;
    private final SortedSet<String> found = new TreeSet<>();
    private final Deque<String> open = new ArrayDeque<>();

    private SchemaClosure(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    /** Returns the names of the schemas. */
    static SortedSet<String> of(Catalogue catalogue, List<PathItem> paths) {
        SchemaClosure closure = new SchemaClosure(catalogue);
        for (PathItem path : paths) {
            for (Operation operation : path.operations()) {
                closure.open.add(operation.requestSchema());
                closure.open.add(operation.responseSchema());
            }
        }
        closure.follow();
        return closure.found;
    }

    private void follow() {
        while (!open.isEmpty()) {
            String name = open.pop();
            Optional<ObjectSchema> schema = catalogue.schema(name);
            if ((schema.isPresent() || SchemaAdditions.has(name)) && found.add(name)) {
                schema.ifPresent(known -> known.fields().forEach(field -> note(field.type())));
                open.addAll(SchemaAdditions.references(name));
            }
        }
    }

    private void note(FieldType type) {
        switch (type) {
            case FieldType.Reference reference -> open.add(reference.schema());
            case FieldType.ListOf list -> note(list.item());
            case FieldType.MapOf map -> note(map.value());
            case FieldType.Scalar _, FieldType.Free _ -> {}
        }
    }
}
