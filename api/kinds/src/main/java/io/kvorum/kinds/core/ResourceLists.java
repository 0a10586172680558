package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.model.Quantity;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Validates maps from resource names to quantities. Thread-safe. */
public final class ResourceLists {
    private static final Set<String> OBJECT_COUNTS = Set.of(
            "pods",
            "resourcequotas",
            "services",
            "services.nodeports",
            "services.loadbalancers",
            "replicationcontrollers",
            "secrets",
            "configmaps",
            "persistentvolumeclaims");
    private static final Set<String> OF_CONTAINERS = Set.of("cpu", "memory", "ephemeral-storage");

    private ResourceLists() {}

    /** The value of a quantity field, or zero if it is absent. */
    public static Quantity quantity(JsonNode value) {
        return ResourceRules.quantity(Tree.scalar(value)).orElse(Quantity.ZERO);
    }

    /** Validates a quantity: it is not negative, and whole if the resource is counted in units. */
    public static void checkQuantity(String resource, Field value) {
        Quantity quantity = quantity(value.value());
        if (quantity.isNegative()) {
            value.invalid(ValidationErrors.NOT_NEGATIVE);
        }
        if (quantity.amount().scale() > 0 && (OBJECT_COUNTS.contains(resource) || isExtended(resource))) {
            value.invalid("must be an integer");
        }
    }

    public static boolean isStandardForQuota(String resource) {
        return OBJECT_COUNTS.contains(resource)
                || OF_CONTAINERS.contains(resource.replaceFirst("^(requests|limits)\\.", ""))
                || resource.equals("requests.storage")
                || resource.startsWith("hugepages-")
                || resource.startsWith("requests.hugepages-");
    }

    /** True if a request for the resource may be lower than its limit. */
    public static boolean allowsOvercommit(String resource) {
        return isNative(resource) && !resource.startsWith("hugepages-");
    }

    public static boolean isNative(String resource) {
        return !resource.contains("/") || resource.contains("kubernetes.io/");
    }

    private static boolean isExtended(String resource) {
        return !isNative(resource)
                && !resource.startsWith("requests.")
                && Names.qualified("requests." + resource).isEmpty();
    }
}
