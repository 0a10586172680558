package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.model.Quantity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates PersistentVolumeClaims, and the claim templates of other kinds. */
public final class ClaimRules implements KindRules {
    static final String CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
    static final List<String> VOLUME_MODES = List.of("Block", "Filesystem");
    private static final String CLASS = "storageClassName";
    private static final String ATTRIBUTES_CLASS = "volumeAttributesClassName";
    private static final List<String> ACCESS_MODES =
            List.of("ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod");
    private static final List<String> RESIZE_STATUSES = List.of(
            "ControllerResizeInProgress",
            "ControllerResizeInfeasible",
            "NodeResizeInProgress",
            "NodeResizeInfeasible",
            "NodeResizePending");

    @Override
    public void check(ObjectNode object, Problems problems) {
        spec(Tree.at(object, "spec"), Place.of("spec"), problems);
    }

    public static void spec(JsonNode value, Place at, Problems problems) {
        Field spec = Field.of(value, at, problems);
        if (spec.get("accessModes").isEmpty()) {
            spec.get("accessModes").required("at least 1 access mode is required");
        }
        accessModes(spec.get("accessModes"));
        SelectorRules.labels(spec.get("selector"));
        Field storage = spec.get("resources", "requests", "storage")
                .reportedAt(spec.get("resources").key("storage"));
        if (storage.require() && size(value).compareTo(Quantity.ZERO) <= 0) {
            storage.invalid("must be greater than zero");
        }
        spec.get(CLASS).checkUnlessEmpty(Names::dns1123Subdomain);
        spec.get(ATTRIBUTES_CLASS).checkUnlessEmpty(Names::dns1123Subdomain);
        spec.get("volumeMode").oneOfIfPresent(VOLUME_MODES);
        ClaimSource.check(spec);
    }

    static void accessModes(Field modes) {
        modes.items().forEach(mode -> mode.reportedAt(modes).oneOf(ACCESS_MODES));
        if (modes.texts().contains("ReadWriteOncePod")
                && modes.texts().stream()
                                .filter(ACCESS_MODES::contains)
                                .distinct()
                                .count()
                        > 1) {
            modes.forbidden("may not use ReadWriteOncePod with other access modes");
        }
    }

    private static Quantity size(JsonNode spec) {
        return ResourceLists.quantity(Tree.at(spec, "resources", "requests", "storage"));
    }

    @Override
    public void checkMetadataChange(ObjectNode object, ObjectNode before, Problems problems) {
        Field annotation = Field.root(object, problems).get("metadata", "annotations", CLASS_ANNOTATION);
        if (!annotation.is(Tree.text(before, "metadata", "annotations", CLASS_ANNOTATION))
                && !assignsClass(object, before)) {
            annotation.invalid(Problems.IMMUTABLE);
        }
    }

    /** True if a claim without a class gets one, which must agree with the annotation that preceded the field. */
    private static boolean assignsClass(ObjectNode claim, ObjectNode before) {
        JsonNode assigned = Tree.at(claim, "spec", CLASS);
        JsonNode annotated = Tree.at(before, "metadata", "annotations", CLASS_ANNOTATION);
        return !Tree.has(before, "spec", CLASS)
                && !assigned.isMissingNode()
                && (annotated.isMissingNode() || annotated.equals(assigned));
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, Problems problems) {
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
            ClaimSource.align(spec, spec); // earlier releases stored only one of the two fields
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
    public void checkStatus(ObjectNode object, Problems problems) {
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

    /** Reports the name at the path of its map if it is invalid. */
    private static boolean isValidResource(String name, Field map) {
        List<String> complaints = Names.qualified(name);
        map.problems().invalid(map.place(), name, complaints);
        boolean isUnsupported = complaints.isEmpty() && ResourceLists.isNative(name) && !name.equals("storage");
        if (isUnsupported) {
            map.problems().unsupported(map.place(), name, List.of("storage"));
        }
        return complaints.isEmpty() && !isUnsupported;
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        warnOfClassAnnotation(object, warnings);
        warnOfSpec(Tree.at(object, "spec"), Place.of("spec"), warnings);
    }

    static void warnOfClassAnnotation(ObjectNode object, List<String> warnings) {
        if (Tree.has(object, "metadata", "annotations", CLASS_ANNOTATION)) {
            warnings.add("metadata.annotations[%s]: deprecated since v1.8; use \"storageClassName\" attribute instead"
                    .formatted(CLASS_ANNOTATION));
        }
    }

    public static void warnOfSpec(JsonNode spec, Place at, List<String> warnings) {
        for (String list : List.of("requests", "limits")) {
            Quantity storage = ResourceLists.quantity(Tree.at(spec, "resources", list, "storage"));
            if (storage.amount().scale() > 0) {
                warnings.add("%s: fractional byte value \"%s\" is invalid, must be an integer"
                        .formatted(at.fields("resources", list).key("storage").path(), storage));
            }
        }
    }
}
