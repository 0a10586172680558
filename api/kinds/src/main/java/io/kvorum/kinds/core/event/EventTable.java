package io.kvorum.kinds.core.event;

import static io.kvorum.apimachinery.table.Row.orElse;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The table columns of core and events.k8s.io Events, whose field names differ. */
public final class EventTable {
    public static final TableLayout LAYOUT = TableLayout.of(
            EventTable::cells,
            Column.text("Last Seen", "Time since the event was last observed."),
            Column.text("Type", "Normal or Warning."),
            Column.text("Reason", "Short reason for the event."),
            Column.text("Object", "The object that the event is about."),
            Column.wide("Subobject", "The field path within that object."),
            Column.wide("Source", "The component that reported the event."),
            Column.text("Message", "Description of the event."),
            Column.wide("First Seen", "Time since the event was first observed."),
            Column.wide("Count", "Number of occurrences."),
            new Column("Name", "string", "name", "The name of the event.", 1));

    private EventTable() {}

    private static void cells(Row row) {
        ObjectNode event = row.object();
        JsonNode subject = Tree.has(event, "involvedObject") ? event.get("involvedObject") : event.path("regarding");
        String first = either(event, "firstTimestamp", "deprecatedFirstTimestamp");
        String firstSeen = orElse(first, Tree.text(event, "eventTime"));
        row.text(row.ago(lastSeen(event, firstSeen)))
                .text(Tree.text(event, "type"))
                .text(Tree.text(event, "reason"))
                .text(subject(subject))
                .text(Tree.text(subject, "fieldPath"))
                .text(source(event))
                .text(either(event, "message", "note").strip())
                .text(row.ago(firstSeen))
                .number(count(event))
                .name();
    }

    private static String either(ObjectNode event, String field, String other) {
        return orElse(Tree.text(event, field), Tree.text(event, other));
    }

    private static String lastSeen(ObjectNode event, String firstSeen) {
        String series = Tree.text(event, "series", "lastObservedTime");
        return orElse(series, orElse(either(event, "lastTimestamp", "deprecatedLastTimestamp"), firstSeen));
    }

    private static long count(ObjectNode event) {
        long series = Tree.number(event, "series", "count");
        long plain = Math.max(Tree.number(event, "count"), Tree.number(event, "deprecatedCount"));
        return series > 0 ? series : Math.max(plain, 1);
    }

    private static String subject(JsonNode subject) {
        String kind = Tree.text(subject, "kind").toLowerCase(Locale.ROOT);
        String name = Tree.text(subject, "name");
        return name.isEmpty() ? kind : kind + "/" + name;
    }

    private static String source(ObjectNode event) {
        JsonNode source = Tree.has(event, "source") ? event.get("source") : event.path("deprecatedSource");
        String component =
                orElse(Tree.text(source, "component"), either(event, "reportingComponent", "reportingController"));
        String host = orElse(Tree.text(source, "host"), Tree.text(event, "reportingInstance"));
        return host.isEmpty() ? component : component + ", " + host;
    }
}
