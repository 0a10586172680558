package io.kvorum.kinds.core.volume;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.ResourceLists;
import io.kvorum.kinds.pod.volume.ClaimSpecRules;
import io.kvorum.kinds.pod.volume.VolumeWarnings;
import io.kvorum.model.Quantity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates PersistentVolumeClaims. */
final class ClaimRules implements KindRules {
    static final String CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
    private static final String CLASS = "storageClassName";
    private static final String ATTRIBUTES_CLASS = "volumeAttributesClassName";
    private static final List<String> RESIZE_STATUSES = List.of(
            "ControllerResizeInProgress",
            "ControllerResizeInfeasible",
            "NodeResizeInProgress",
            "NodeResizeInfeasible",
            "NodeResizePending");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        ClaimSpecRules.check(Field.root(object, problems).get("spec"));
    }

    private static Quantity size(JsonNode spec) {
        return ResourceLists.quantity(Tree.at(spec, "resources", "requests", "storage"));
    }

    @Override
    public void checkMetadataChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field annotation = Field.root(object, problems).get("metadata", "annotations", CLASS_ANNOTATION);
        if (!annotation.is(Tree.text(before, "metadata", "annotations", CLASS_ANNOTATION))
                && !assignsClass(object, before)) {
            annotation.invalid(ValidationErrors.IMMUTABLE);
        }
    }

    /**
     * Returns true if the update sets a StorageClass on a claim that had no class. The class must agree with the legacy storage class
     * annotation.
     */
    private static boolean assignsClass(ObjectNode claim, ObjectNode before) {
        JsonNode assigned = Tree.at(claim, "spec", CLASS);
        JsonNode annotated = Tree.at(before, "metadata", "annotations", CLASS_ANNOTATION);
        return !Tree.has(before, "spec", CLASS)
                && !assigned.isMissingNode()
                && (annotated.isMissingNode() || annotated.equals(assigned));
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        JsonNode old = Tree.at(before, "spec");
        if (!immutablePart(object, object, before).equals(immutablePart(before, object, before))) {
            spec.forbidden(
                    "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims");
        }
        Quantity size = size(spec.value());
        Quantity capacity = ResourceLists.quantity(Tree.at(before, "status", "capacity", "storage"));
        if (size.compareTo(size(old)) < 0 && size.compareTo(capacity) <= 0) {
            spec.get("resources", "requests", "storage").forbidden("field can not be less than status.capacity");
        }
        spec.get("volumeMode").reportedAt("volumeMode").unchanged(Tree.at(old, "volumeMode"));
        Field attributes = spec.get(ATTRIBUTES_CLASS);
        if (attributes.isEmpty()
                && !attributes.value().equals(Tree.at(old, ATTRIBUTES_CLASS))
                && Tree.has(before, "status", "currentVolumeAttributesClassName")) {
            attributes.forbidden("update to %s is forbidden when status.currentVolumeAttributesClassName is not nil"
                    .formatted(attributes.isPresent() ? "empty string" : "nil"));
        }
    }

    /** The spec of a claim without the fields that the update from {@code before} to {@code next} may change. */
    private static ObjectNode immutablePart(ObjectNode claim, ObjectNode next, ObjectNode before) {
        ObjectNode spec = Tree.objectAt(claim, "spec").map(ObjectNode::deepCopy).orElseGet(Tree::object);
        if (claim.equals(before)) {
            ClaimSource.align(spec, spec); // a stored claim may have only one of the two fields
        }
        if (Tree.text(before, "spec", "volumeName").isEmpty()) {
            spec.remove("volumeName");
        }
        if (assignsClass(next, before)) {
            spec.remove(CLASS);
        }
        boolean isBound = Tree.text(before, "status", "phase").equals("Bound");
        if (isBound) {
            spec.remove(ATTRIBUTES_CLASS);
        }
        if (isBound || size(next.path("spec")).equals(size(before.path("spec")))) {
            Tree.objectAt(spec, "resources", "requests").ifPresent(requests -> requests.remove("storage"));
        }
        return spec;
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        status.get("capacity").entries().values().forEach(ClaimRules::notNegative);
        Field allocated = status.get("allocatedResources");
        allocated.entries().forEach((name, amount) -> {
            if (isValidResource(name, allocated)) {
                notNegative(amount);
            }
        });
        Field statuses = status.get("allocatedResourceStatuses");
        statuses.entries().forEach((name, value) -> {
            isValidResource(name, statuses);
            value.reportedAt(statuses).oneOf(RESIZE_STATUSES);
        });
    }

    private static void notNegative(Field amount) {
        if (ResourceLists.quantity(amount.value()).isNegative()) {
            amount.invalid("must be a valid resource quantity");
        }
    }

    /** Validates a resource name, and reports an invalid name at the path of the map that contains it. */
    private static boolean isValidResource(String name, Field map) {
        List<String> errors = Names.qualified(name);
        map.problems().invalid(map.place(), name, errors);
        boolean isUnsupported = errors.isEmpty() && ResourceLists.isNative(name) && !name.equals("storage");
        if (isUnsupported) {
            map.problems().unsupported(map.place(), name, List.of("storage"));
        }
        return errors.isEmpty() && !isUnsupported;
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        warnOfClassAnnotation(object, warnings);
        VolumeWarnings.claim(Field.root(object, new ValidationErrors()).get("spec"), warnings);
    }

    static void warnOfClassAnnotation(ObjectNode object, List<String> warnings) {
        if (Tree.has(object, "metadata", "annotations", CLASS_ANNOTATION)) {
            warnings.add("metadata.annotations[%s]: deprecated since v1.8; use \"storageClassName\" attribute instead"
                    .formatted(CLASS_ANNOTATION));
        }
    }
}
