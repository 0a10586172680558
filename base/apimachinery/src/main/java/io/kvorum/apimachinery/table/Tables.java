package io.kvorum.apimachinery.table;

import io.kvorum.apimachinery.codec.MetadataOnly;
import io.kvorum.apimachinery.tree.Tree;
import java.time.InstantSource;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts objects to the meta.k8s.io {@code Table} that kubectl prints. Thread-safe. */
public final class Tables {
    private final InstantSource clock;

    public Tables(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Returns a table of a list's objects.
     *
     * @param listMetadata the list's metadata: resourceVersion, continue, remainingItemCount
     * @param version the meta.k8s.io version, {@code v1} or {@code v1beta1}
     */
    public ObjectNode ofList(
            TableLayout layout,
            List<ObjectNode> objects,
            JsonNode listMetadata,
            IncludeObject include,
            String version) {
        ObjectNode table = head(listMetadata, version);
        ArrayNode columns = table.putArray("columnDefinitions");
        layout.columns().forEach(column -> columns.add(column.toJson()));
        ArrayNode rows = table.putArray("rows");
        objects.forEach(object -> rows.add(row(layout, object, include, version)));
        return table;
    }

    /** Returns a table of one object. */
    public ObjectNode of(TableLayout layout, ObjectNode object, IncludeObject include, String version) {
        return ofList(layout, List.of(object), resourceVersion(object), include, version);
    }

    /** Returns the table of a watch event. Only the first event of a stream includes the column definitions. */
    public ObjectNode ofEvent(
            TableLayout layout, ObjectNode object, IncludeObject include, String version, boolean isFirst) {
        ObjectNode table = of(layout, object, include, version);
        if (!isFirst) {
            table.putNull("columnDefinitions");
        }
        return table;
    }

    private static JsonNode resourceVersion(ObjectNode object) {
        ObjectNode metadata = Tree.object();
        String version = Tree.text(object, "metadata", "resourceVersion");
        return version.isEmpty() ? metadata : metadata.put("resourceVersion", version);
    }

    private static ObjectNode head(JsonNode listMetadata, String version) {
        ObjectNode table = Tree.object();
        table.put("kind", "Table");
        table.put("apiVersion", "meta.k8s.io/" + version);
        table.set("metadata", listMetadata);
        return table;
    }

    /** One element of a table's rows. */
    public ObjectNode row(TableLayout layout, ObjectNode object, IncludeObject include, String version) {
        Row row = new Row(object, clock.instant());
        layout.cells().accept(row);
        ObjectNode line = Tree.object();
        line.set("cells", row.cells());
        if (!row.conditions().isEmpty()) {
            line.set("conditions", row.conditions());
        }
        switch (include) {
            case NONE -> {}
            case METADATA -> line.set("object", MetadataOnly.of(object, version));
            case OBJECT -> line.set("object", object);
        }
        return line;
    }
}
