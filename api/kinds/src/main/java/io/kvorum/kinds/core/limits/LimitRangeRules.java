package io.kvorum.kinds.core.limits;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.core.ResourceLists;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.model.Quantity;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates LimitRanges. */
final class LimitRangeRules implements KindRules {
    /** @param words for messages */
    private record Bound(String field, String words) {
        Optional<Quantity> of(JsonNode limit, String resource) {
            return ResourceRules.quantity(Tree.text(limit, field, resource));
        }
    }

    private static final Bound MIN = new Bound("min", "min");
    private static final Bound REQUEST = new Bound("defaultRequest", "default request");
    private static final Bound DEFAULT = new Bound("default", "default");
    private static final Bound MAX = new Bound("max", "max");
    private static final Bound RATIO = new Bound("maxLimitRequestRatio", "ratio");
    private static final double ROUNDING_ERROR = 1e-9;

    /** The lower bound must not be above the higher one; {@code blamed} is the one that the message names. */
    private record Order(Bound lower, Bound higher, Bound blamed) {}

    private static final List<Order> ORDERS = List.of(
            new Order(MIN, MAX, MIN),
            new Order(MIN, REQUEST, REQUEST),
            new Order(REQUEST, MAX, REQUEST),
            new Order(REQUEST, new Bound("default", "default limit"), REQUEST),
            new Order(MIN, DEFAULT, DEFAULT),
            new Order(DEFAULT, MAX, DEFAULT));

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Set<String> types = new HashSet<>();
        for (Field limit : Field.root(object, problems).get("spec", "limits").items()) {
            Field type = limit.get("type");
            type.check(LimitRangeRules::typeName);
            if (!types.add(type.text())) {
                type.duplicate();
            }
            if (type.is("PersistentVolumeClaim")
                    && !limit.get("min", "storage").isPresent()
                    && !limit.get("max", "storage").isPresent()) {
                limit.get("limits")
                        .required("either minimum or maximum storage value is required, but neither was provided");
            }
            resources(type.is("Pod") ? withoutDefaults(limit) : limit);
        }
    }

    private static List<String> typeName(String type) {
        List<String> errors = Names.qualified(type);
        boolean isKnown = type.contains("/")
                || List.of("Pod", "Container", "PersistentVolumeClaim").contains(type);
        return errors.isEmpty() && !isKnown ? List.of("must be a standard limit type or fully qualified") : errors;
    }

    /** Reports the defaults of a pod limit, and leaves them out of further checks. */
    private static Field withoutDefaults(Field limit) {
        ObjectNode rest = Tree.object().setAll((ObjectNode) limit.value());
        for (Bound bound : List.of(DEFAULT, REQUEST)) {
            if (!limit.get(bound.field).isEmpty()) {
                limit.get(bound.field).forbidden("may not be specified when `type` is 'Pod'");
            }
            rest.remove(bound.field);
        }
        return Field.of(rest, limit.place(), limit.problems());
    }

    private static void resources(Field limit) {
        boolean isOfContainers =
                limit.get("type").is("Pod") || limit.get("type").is("Container");
        Set<String> names = new TreeSet<>();
        for (Bound bound : List.of(MAX, MIN, DEFAULT, REQUEST, RATIO)) {
            limit.get(bound.field).entries().forEach((name, entry) -> {
                names.add(name);
                if (isOfContainers) {
                    ResourceRules.containerName(entry, name);
                } else {
                    ResourceRules.name(entry, name);
                }
            });
        }
        for (String name : names) {
            ORDERS.forEach(order -> order(order, limit.value(), name, limit.place(), limit.problems()));
            RATIO.of(limit.value(), name).ifPresent(ratio -> ratio(ratio, limit, name));
            Optional<Quantity> request = REQUEST.of(limit.value(), name);
            Optional<Quantity> defaultLimit = DEFAULT.of(limit.value(), name);
            if (!ResourceLists.allowsOvercommit(name)
                    && request.isPresent()
                    && defaultLimit.isPresent()
                    && !request.equals(defaultLimit)) {
                limit.get(REQUEST.field)
                        .key(name)
                        .invalid("default value %s must equal to defaultRequest value %s in %s"
                                .formatted(defaultLimit.get(), request.get(), name));
            }
        }
    }

    private static void ratio(Quantity ratio, Field limit, String resource) {
        Field field = limit.get(RATIO.field).key(resource);
        if (ratio.compareTo(Quantity.of(1)) < 0) {
            field.invalid("ratio %s is less than 1".formatted(ratio));
        }
        Optional<Quantity> min = MIN.of(limit.value(), resource);
        Optional<Quantity> max = MAX.of(limit.value(), resource);
        if (min.isPresent() && max.isPresent()) {
            double widest =
                    max.get().amount().doubleValue() / min.get().amount().doubleValue();
            if (ratio.amount().doubleValue() > widest + ROUNDING_ERROR) {
                field.invalid(String.format(Locale.ROOT, "ratio %s is greater than max/min = %f", ratio, widest));
            }
        }
    }

    private static void order(
            Order order, JsonNode limit, String resource, ValidationPath at, ValidationErrors problems) {
        Optional<Quantity> low = order.lower.of(limit, resource);
        Optional<Quantity> high = order.higher.of(limit, resource);
        if (low.isPresent() && high.isPresent() && low.get().compareTo(high.get()) > 0) {
            problems.invalid(
                    at.field(order.blamed.field).key(resource),
                    Tree.text(limit, order.blamed.field, resource),
                    "%s value %s is greater than %s value %s"
                            .formatted(order.lower.words, low.get(), order.higher.words, high.get()));
        }
    }
}
