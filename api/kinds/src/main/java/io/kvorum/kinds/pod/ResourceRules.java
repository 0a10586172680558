package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.model.Quantity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;

/** Validates requests, limits and quantities. Stateless. */
public final class ResourceRules {
    static final String HUGE_PAGES = "hugepages-";
    private static final Set<String> OF_CONTAINERS = Set.of("cpu", "memory", "ephemeral-storage");
    private static final Set<String> OBJECT_COUNTS = Set.of(
            "pods",
            "resourcequotas",
            "services",
            "replicationcontrollers",
            "secrets",
            "configmaps",
            "persistentvolumeclaims",
            "services.nodeports",
            "services.loadbalancers");
    private static final Set<String> OTHER_STANDARD = Set.of(
            "storage",
            "requests.cpu",
            "requests.memory",
            "requests.ephemeral-storage",
            "requests.storage",
            "limits.cpu",
            "limits.memory",
            "limits.ephemeral-storage");

    private ResourceRules() {}

    /** Validates the requests and limits of a container. */
    public static void check(JsonNode resources, ValidationPath at, ValidationErrors problems) {
        check(Field.of(resources, at, problems), ResourceRules::containerName);
    }

    /** @param names validates a resource name, and reports at the given field */
    static void check(Field resources, BiConsumer<Field, String> names) {
        boolean hasHugePages = false;
        boolean hasCpuOrMemory = false;
        for (Field list : List.of(resources.get("limits"), resources.get("requests"))) {
            for (String name : list.value().propertyNames()) {
                names.accept(list.key(name), name);
                amount(list.key(name), name);
                hasHugePages |= name.startsWith(HUGE_PAGES);
                hasCpuOrMemory |= name.equals("cpu") || name.equals("memory");
            }
        }
        resources.get("requests").value().propertyNames().forEach(name -> withinLimit(resources, name));
        if (hasHugePages && !hasCpuOrMemory) {
            resources.forbidden("HugePages require cpu or memory");
        }
    }

    /** Validates the name of any resource, and reports at the given field. */
    public static void name(Field at, String name) {
        List<String> errors = Names.qualified(name);
        errors.forEach(error -> at.problems().invalid(at.place(), name, error));
        boolean isStandard = OF_CONTAINERS.contains(name)
                || OBJECT_COUNTS.contains(name)
                || OTHER_STANDARD.contains(name)
                || name.startsWith(HUGE_PAGES)
                || name.startsWith("requests." + HUGE_PAGES);
        if (errors.isEmpty() && !name.contains("/") && !isStandard) {
            at.problems().invalid(at.place(), name, "must be a standard resource type or fully qualified");
        }
    }

    /** Validates the name of a resource that a container can use, and reports at the given field. */
    public static void containerName(Field at, String name) {
        if (OF_CONTAINERS.contains(name)) {
            return;
        }
        name(at, name);
        if (!name.contains("/") && !name.startsWith(HUGE_PAGES)) {
            at.problems().invalid(at.place(), name, "must be a standard resource for containers");
        } else if (!isNative(name) && !isExtended(name)) {
            at.problems().invalid(at.place(), name, "doesn't follow extended resource name standard");
        }
    }

    private static boolean isNative(String name) {
        return !name.contains("/") || name.contains("kubernetes.io/");
    }

    private static boolean isExtended(String name) {
        return !isNative(name)
                && !name.startsWith("requests.")
                && Names.qualified("requests." + name).isEmpty();
    }

    private static void amount(Field field, String name) {
        BigDecimal amount = quantity(field.text()).orElse(Quantity.ZERO).amount();
        if (amount.signum() < 0) {
            field.invalid(ValidationErrors.NOT_NEGATIVE);
        }
        if ((OBJECT_COUNTS.contains(name) || isExtended(name))
                && amount.stripTrailingZeros().scale() > 0) {
            field.invalid("must be an integer");
        }
        if (name.startsWith(HUGE_PAGES) && !isWholePages(amount, name.substring(HUGE_PAGES.length()))) {
            field.invalid("%s is not positive integer multiple of %s".formatted(field.text(), name));
        }
    }

    private static boolean isWholePages(BigDecimal amount, String pageSize) {
        return quantity(pageSize)
                .map(Quantity::amount)
                .filter(size -> size.signum() > 0 && size.stripTrailingZeros().scale() <= 0)
                .filter(size ->
                        amount.setScale(0, RoundingMode.UP).remainder(size).signum() == 0)
                .isPresent();
    }

    private static void withinLimit(Field resources, String name) {
        Field request = resources.get("requests", name).reportedAt(resources.get("requests"));
        Optional<Quantity> limit = quantity(resources.get("limits", name).text());
        boolean allowsOvercommit = isNative(name) && !name.startsWith(HUGE_PAGES);
        if (limit.isEmpty()) {
            if (!allowsOvercommit) {
                resources.get("limits").required("Limit must be set for non overcommitable resources");
            }
            return;
        }
        int order = quantity(request.text()).orElse(Quantity.ZERO).compareTo(limit.get());
        if (order != 0 && !allowsOvercommit) {
            request.invalid("must be equal to %s limit of %s".formatted(name, limit.get()));
        } else if (order > 0) {
            request.invalid("must be less than or equal to %s limit of %s".formatted(name, limit.get()));
        }
    }

    public static void notNegative(ValidationPath at, String text, ValidationErrors problems) {
        if (quantity(text).filter(Quantity::isNegative).isPresent()) {
            problems.invalid(at, text, ValidationErrors.NOT_NEGATIVE);
        }
    }

    /** @param error the message for zero or less */
    public static void positive(ValidationPath at, String text, String error, ValidationErrors problems) {
        if (quantity(text).filter(each -> each.compareTo(Quantity.ZERO) <= 0).isPresent()) {
            problems.invalid(at, text, error);
        }
    }

    /** Returns nothing for an empty or malformed quantity. */
    public static Optional<Quantity> quantity(String text) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(Quantity.parse(text));
        } catch (Quantity.Malformed e) {
            return Optional.empty();
        }
    }
}
