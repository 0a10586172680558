package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** An object's {@code managedFields}: each manager's operation and fields. Mutable; not thread-safe. */
final class ManagedFields {
    private static final String APPLY = "Apply";
    private static final String UPDATE = "Update";

    /** As in upstream, the oldest updates beyond this number are merged into one entry. */
    private static final int MAX_UPDATES = 10;

    private static final String OLDEST = "ancient-changes";

    private static final Comparator<Entry> ORDER = Comparator.comparing((Entry entry) -> !entry.isApply())
            .thenComparing(Entry::time)
            .thenComparing(Entry::manager)
            .thenComparing(Entry::apiVersion)
            .thenComparing(Entry::subresource);

    /** @param time empty where unknown */
    record Entry(
            String manager, String operation, String apiVersion, String subresource, String time, FieldSet fields) {
        boolean isApply() {
            return operation.equals(APPLY);
        }

        /** Returns true if both entries belong to the same manager. The API version is ignored for Apply entries. */
        boolean isSameAs(Entry other) {
            return manager.equals(other.manager)
                    && operation.equals(other.operation)
                    && subresource.equals(other.subresource)
                    && (isApply() || apiVersion.equals(other.apiVersion));
        }

        Entry with(FieldSet changedFields, String changedTime) {
            return new Entry(manager, operation, apiVersion, subresource, changedTime, changedFields);
        }
    }

    private final List<Entry> entries = new ArrayList<>();

    static ManagedFields parse(JsonNode managedFields) {
        ManagedFields owners = new ManagedFields();
        for (JsonNode each : managedFields) {
            if (each instanceof ObjectNode entry && !entry.isEmpty()) {
                owners.entries.add(new Entry(
                        Tree.text(entry, "manager"),
                        Tree.text(entry, "operation"),
                        Tree.text(entry, "apiVersion"),
                        Tree.text(entry, "subresource"),
                        Tree.text(entry, "time"),
                        FieldSet.parse(Tree.at(entry, "fieldsV1"))));
            }
        }
        return owners;
    }

    static Entry update(FieldManager manager, String apiVersion, String time, FieldSet fields) {
        return new Entry(manager.name(), UPDATE, apiVersion, manager.subresource(), time, fields);
    }

    static Entry apply(FieldManager manager, String apiVersion, String time, FieldSet fields) {
        return new Entry(manager.name(), APPLY, apiVersion, manager.subresource(), time, fields);
    }

    static boolean isValid(JsonNode entry) {
        return List.of(APPLY, UPDATE).contains(Tree.text(entry, "operation"))
                && !Tree.text(entry, "apiVersion").isEmpty()
                && Tree.text(entry, "fieldsType").equals("FieldsV1");
    }

    @Nullable
    Entry like(Entry wanted) {
        return entries.stream().filter(wanted::isSameAs).findFirst().orElse(null);
    }

    List<Entry> othersThan(Entry one) {
        return entries.stream().filter(entry -> !entry.isSameAs(one)).toList();
    }

    /** Adapts the entries of one version to its schema, which may have changed since they were written. */
    void follow(String apiVersion, OwnershipSchema shape) {
        entries.stream()
                .filter(entry -> entry.apiVersion().equals(apiVersion))
                .forEach(entry -> entry.fields().collapseAtomic(shape));
    }

    /** Removes these fields from all managers. */
    void release(FieldSet fields) {
        entries.forEach(entry -> entry.fields().removeAll(fields));
    }

    /** Adds an entry, or replaces that of the same manager. */
    void put(Entry entry) {
        entries.removeIf(entry::isSameAs);
        entries.add(entry);
    }

    /** Merges the oldest Update entries that exceed the limit. */
    private void fold() {
        if (entries.size() <= MAX_UPDATES) {
            return;
        }
        List<Entry> updates = entries.stream()
                .filter(entry -> !entry.isApply())
                .sorted(Comparator.comparing((Entry entry) -> !entry.manager().equals(OLDEST))
                        .thenComparing(Entry::time)
                        .thenComparing(Entry::manager))
                .toList();
        int surplus = updates.size() - MAX_UPDATES;
        if (surplus <= 0) {
            return;
        }
        List<Entry> oldest = updates.subList(0, surplus + 1);
        FieldSet fields = new FieldSet();
        oldest.forEach(entry -> fields.addAll(entry.fields()));
        Entry last = oldest.getLast();
        entries.removeAll(oldest);
        entries.add(new Entry(OLDEST, UPDATE, last.apiVersion(), "", last.time(), fields));
    }

    /** Returns the entries in upstream's order: Apply entries first, then by time and name. */
    ArrayNode toJson() {
        entries.removeIf(entry -> entry.fields().isEmpty());
        fold();
        entries.sort(ORDER);
        ArrayNode json = Tree.array();
        for (Entry entry : entries) {
            ObjectNode node = json.addObject();
            node.put("manager", entry.manager());
            node.put("operation", entry.operation());
            node.put("apiVersion", entry.apiVersion());
            if (!entry.time().isEmpty()) {
                node.put("time", entry.time());
            }
            node.put("fieldsType", "FieldsV1");
            node.set("fieldsV1", entry.fields().toJson());
            if (!entry.subresource().isEmpty()) {
                node.put("subresource", entry.subresource());
            }
        }
        return json;
    }
}
