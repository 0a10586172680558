package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.patch.JsonEquality;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Maintains {@code managedFields} through updates, and implements server-side apply. Stateless. */
public final class FieldOwnership {
    private static final String MANAGED_FIELDS = "managedFields";
    private static final String UNTRACKED = "before-first-apply";

    /** The fields of metadata that have no owner. */
    private static final List<String> SET_BY_SERVER = List.of(
            "name",
            "namespace",
            "creationTimestamp",
            "selfLink",
            "uid",
            "generation",
            MANAGED_FIELDS,
            "resourceVersion");

    private final Catalogue catalogue;

    public FieldOwnership(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    /**
     * The managedFields of an object after a write other than an apply; may be the array that one of the objects has. An existing
     * object without managedFields gets none until its first apply.
     *
     * @param before empty for an object that is new
     * @param after may bring managedFields that replace the old ones, unless they are invalid or come through a subresource; no entry, or an empty one,
     * clears them
     * @param time in the form of metadata
     */
    public ArrayNode afterUpdate(
            ResourceType type, ObjectNode before, ObjectNode after, FieldManager manager, String time) {
        ArrayNode base = base(before, after, manager);
        if (base.isEmpty() && Tree.has(before, "metadata", "uid")) {
            return base;
        }
        OwnershipSchema shape = OwnershipSchema.of(catalogue, type.schema());
        Comparison comparison = Comparison.of(before.isEmpty() ? zeroObject(type) : before, after, shape);
        FieldSet changed = tracked(type, manager, comparison.changed());
        FieldSet removed = tracked(type, manager, comparison.removed());
        if (changed.isEmpty() && removed.isEmpty()) {
            return base;
        }
        ManagedFields owners = ManagedFields.parse(base);
        if (shape.isCustom()) {
            owners.follow(type.groupVersion().apiVersion(), shape);
        }
        owners.release(removed);
        if (!changed.isEmpty()) {
            owners.release(ConvertedFields.inAllVersions(type, changed));
            ManagedFields.Entry mine =
                    ManagedFields.update(manager, type.groupVersion().apiVersion(), time, changed);
            ManagedFields.Entry known = owners.like(mine);
            owners.put(known == null ? mine : mine.with(changed.addAll(known.fields()), time));
        }
        return owners.toJson();
    }

    /**
     * Returns the fields that every object of the type has. An object's creator owns the content of these fields, but does not count as
     * having added the fields themselves.
     */
    private static ObjectNode zeroObject(ResourceType type) {
        ObjectNode zero = Tree.object();
        Normalizer.normalize(type.schema(), zero);
        return zero;
    }

    private static ArrayNode base(ObjectNode before, ObjectNode after, FieldManager manager) {
        if (manager.subresource().isEmpty() && Tree.at(after, "metadata", MANAGED_FIELDS) instanceof ArrayNode given) {
            if (given.size() == 1 && given.get(0).isEmpty()) {
                return Tree.array();
            }
            if (isValid(given)) {
                return given;
            }
        }
        return managedFields(before);
    }

    /** Returns the object's managedFields array, or an empty array if the object has no managedFields. */
    public static ArrayNode managedFields(ObjectNode object) {
        return Tree.at(object, "metadata", MANAGED_FIELDS) instanceof ArrayNode entries ? entries : Tree.array();
    }

    public static boolean isValid(ArrayNode managedFields) {
        return managedFields.valueStream().allMatch(ManagedFields::isValid);
    }

    /** Removes, in place, the fields that this manager cannot own. */
    private static FieldSet tracked(ResourceType type, FieldManager manager, FieldSet fields) {
        fields.removeSelf();
        fields.remove(PathElement.field("apiVersion"));
        fields.remove(PathElement.field("kind"));
        for (String element : fields.elements()) {
            if (!isWritable(type, manager, PathElement.fieldName(element))) {
                fields.remove(element);
            }
        }
        FieldSet metadata = fields.below(PathElement.field("metadata"));
        metadata.removeSelf();
        SET_BY_SERVER.forEach(name -> metadata.remove(PathElement.field(name)));
        if (manager.subresource().equals("status")) {
            List<String> owned = StatusMetadata.of(type).owned();
            metadata.elements().stream()
                    .filter(element -> !owned.contains(PathElement.fieldName(element)))
                    .forEach(metadata::remove);
        }
        return fields;
    }

    private static boolean isWritable(ResourceType type, FieldManager manager, String field) {
        if (field.equals("spec") && type.id().qualified().equals("certificatesigningrequests.certificates.k8s.io")) {
            return false; // an update cannot change this field, so the field has no owner
        }
        return switch (manager.subresource()) {
            case "status", "approval" -> field.equals("status") || field.equals("metadata");
            default -> !field.equals("status") || !type.hasStatus();
        };
    }

    /** @throws ApiException 500, as upstream, when the configuration has unknown fields, wrong types or duplicate list keys */
    public void check(GroupVersionKind kind, String schema, ObjectNode configuration) {
        List<String> problems = ConfigurationCheck.problems(configuration, OwnershipSchema.of(catalogue, schema));
        if (!problems.isEmpty()) {
            throw ApiException.unclassified("failed to create typed patch object (%s/%s; %s/%s, Kind=%s): %s"
                    .formatted(
                            Tree.text(configuration, "metadata", "namespace"),
                            Tree.text(configuration, "metadata", "name"),
                            kind.group(),
                            kind.version(),
                            kind.kind(),
                            problems.size() == 1
                                    ? problems.getFirst()
                                    : "errors:\n  " + String.join("\n  ", problems)));
        }
    }

    /**
     * Applies a configuration. The result has its managedFields, and the applied values as they were written, nulls included.
     *
     * @param live empty for an object that is new; not changed
     * @param isForced whether to take over the fields of other managers
     * @throws ApiException 409 that lists the fields of other managers that would change
     */
    public ObjectNode apply(
            ResourceType type,
            ObjectNode live,
            ObjectNode configuration,
            FieldManager manager,
            boolean isForced,
            String time) {
        OwnershipSchema shape = OwnershipSchema.of(catalogue, type.schema());
        ManagedFields owners = owners(type, live, manager, time);
        owners.follow(type.groupVersion().apiVersion(), shape);
        FieldSet wanted = tracked(type, manager, Comparison.fieldsOf(configuration, shape));
        ManagedFields.Entry mine =
                ManagedFields.apply(manager, type.groupVersion().apiVersion(), time, wanted);
        ManagedFields.Entry last = owners.like(mine);
        ObjectNode merged = (ObjectNode) ApplyMerge.merge(live, configuration, shape);
        if (last != null) {
            FieldSet owned = wanted.copy();
            owners.othersThan(mine).forEach(other -> owned.addAll(other.fields()));
            owned.below(PathElement.field("metadata")).addSelf(); // the name and the UID have no owner, but stay
            ApplyMerge.prune(merged, last.fields(), owned, shape);
        }
        Comparison comparison = Comparison.of(live, merged, shape);
        FieldSet changed = ConvertedFields.inAllVersions(type, tracked(type, manager, comparison.changed()));
        boolean isKubectl = manager.name().equals(LastApplied.MANAGER);
        if (!isForced) {
            Conflicts.reject(
                    owners.othersThan(mine),
                    isKubectl ? changed.copy().removeAll(LastApplied.unchangedFields(live, shape)) : changed);
        }
        owners.release(changed);
        owners.release(tracked(type, manager, comparison.removed()));
        owners.put(JsonEquality.of(live, merged) ? mine.with(wanted, last == null ? "" : last.time()) : mine);
        Tree.ensureObject(merged, "metadata").set(MANAGED_FIELDS, owners.toJson());
        if (isKubectl) {
            LastApplied.update(merged, configuration);
        }
        return merged;
    }

    private ManagedFields owners(ResourceType type, ObjectNode live, FieldManager applier, String time) {
        JsonNode entries = managedFields(live);
        if (entries.isEmpty() && !live.isEmpty()) {
            entries = afterUpdate(type, Tree.object(), live, new FieldManager(UNTRACKED, applier.subresource()), time);
        }
        return ManagedFields.parse(entries);
    }
}
