package io.kvorum.registry;

import io.kvorum.apimachinery.apply.FieldManager;
import io.kvorum.apimachinery.apply.FieldOwnership;
import io.kvorum.apimachinery.patch.JsonEquality;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.registry.request.FieldManagement;
import io.kvorum.registry.request.Metadata;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Updates {@code managedFields} for a write. This happens before admission, so the fields that admission and the server add have no
 * owner. Thread-safe.
 */
final class FieldTracker {
    private static final String FIELD = "managedFields";

    private final FieldOwnership ownership;
    private final InstantSource clock;

    FieldTracker(FieldOwnership ownership, InstantSource clock) {
        this.ownership = ownership;
        this.clock = clock;
    }

    /**
     * Sets the managedFields of the new state and returns them.
     *
     * @param next has the managedFields that the client sent or that an apply has computed
     * @param old empty for a new object
     */
    ArrayNode track(ResourceType type, ObjectNode next, ObjectNode old, FieldManagement tracking) {
        ArrayNode owners = switch (tracking) {
            case FieldManagement.Kept() -> FieldOwnership.managedFields(old);
            case FieldManagement.Given() -> FieldOwnership.managedFields(next);
            case FieldManagement.By(FieldManager manager) ->
                ownership.afterUpdate(type, old, next, manager, Metadata.time(clock.instant()));
        };
        set(next, owners);
        return owners;
    }

    /** A webhook may change managedFields; a change that makes them invalid is undone. */
    static void undoInvalidChange(ObjectNode admitted, ArrayNode tracked) {
        if (!FieldOwnership.isValid(FieldOwnership.managedFields(admitted))) {
            set(admitted, tracked);
        }
    }

    /** Restores the old managedFields when only their times have changed, so that a write without effect stores nothing. */
    static void undoTimeChange(ObjectNode next, ObjectNode old) {
        ArrayNode owners = FieldOwnership.managedFields(next);
        ArrayNode before = FieldOwnership.managedFields(old);
        if (owners.size() != before.size() || owners.equals(before)) {
            return;
        }
        set(next, before);
        if (!JsonEquality.of(next, old) || !withoutTimes(owners).equals(withoutTimes(before))) {
            set(next, owners);
        }
    }

    private static Set<ObjectNode> withoutTimes(ArrayNode owners) {
        Set<ObjectNode> entries = new HashSet<>();
        for (ObjectNode entry : Tree.objects(owners)) {
            ObjectNode copy = Tree.object();
            copy.setAll(entry);
            copy.remove("time");
            entries.add(copy);
        }
        return entries;
    }

    private static void set(ObjectNode object, ArrayNode fields) {
        ObjectNode metadata = Tree.ensureObject(object, "metadata");
        if (fields.isEmpty()) {
            metadata.remove(FIELD);
        } else {
            metadata.set(FIELD, fields);
        }
    }
}
