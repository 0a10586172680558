package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.model.Quantity;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/** Defaults and validation of {@code spec.resources}, the resources of a pod as a whole. Stateless. */
final class PodLevelResources {
    private PodLevelResources() {}

    /** Fills in huge page limits from the containers, then missing requests from the containers if the pod has limits. */
    static void fill(ObjectNode spec) {
        if (!(spec.get("resources") instanceof ObjectNode resources)
                || (Tree.at(resources, "limits").isEmpty()
                        && Tree.at(resources, "requests").isEmpty())) {
            return;
        }
        PodResources.ofContainers(spec, "limits").forEach((name, amount) -> {
            if (name.startsWith(ResourceRules.HUGE_PAGES) && !Tree.has(resources, "requests", name)) {
                Tree.fill(Tree.ensureObject(resources, "limits"), name, amount.toString());
            }
        });
        if (!Tree.at(resources, "limits").isEmpty()) {
            PodResources.ofContainers(spec, "requests").forEach((name, amount) -> {
                if (name.equals("cpu") || name.equals("memory")) {
                    Tree.fill(Tree.ensureObject(resources, "requests"), name, amount.toString());
                }
            });
        }
    }

    static boolean isSupported(String name) {
        return name.equals("cpu") || name.equals("memory") || name.startsWith(ResourceRules.HUGE_PAGES);
    }

    static void check(Field spec, Set<String> claims) {
        Field resources = spec.get("resources");
        if (!resources.isPresent()) {
            return;
        }
        if (spec.get("os", "name").is("windows")) {
            resources.forbidden("may not be set for a windows pod");
            return;
        }
        resources.get("claims").ifPresent(list -> list.forbidden("claims may not be set for Resources at pod-level"));
        DeviceClaimRules.references(resources.get("claims"), claims);
        ResourceRules.check(resources, PodLevelResources::name);
        coversContainers(spec, "requests", _ -> true);
        coversContainers(spec, "limits", name -> name.startsWith(ResourceRules.HUGE_PAGES));
        containerLimits(spec);
    }

    private static void name(Field at, String name) {
        int known = at.problems().count();
        ResourceRules.name(at, name);
        if (at.problems().count() == known && !isSupported(name)) {
            at.problems().unsupported(at.place(), name, List.of("cpu", ResourceRules.HUGE_PAGES, "memory"));
        }
    }

    private static void coversContainers(Field spec, String kind, Predicate<String> names) {
        SortedMap<String, Quantity> own = PodResources.of(spec.value(), kind);
        PodResources.ofContainers(spec.value(), kind).forEach((name, total) -> {
            if (names.test(name) && own.getOrDefault(name, total).compareTo(total) < 0) {
                spec.get("resources", kind)
                        .key(name)
                        .invalid(
                                "must be greater than or equal to aggregate container %s of %s".formatted(kind, total));
            }
        });
    }

    private static void containerLimits(Field spec) {
        SortedMap<String, Quantity> own = PodResources.of(spec.value(), "limits");
        List<Field> containers = spec.get("containers").items();
        for (int i = 0; i < containers.size(); i++) {
            ValidationPath at = spec.get("resources", "containers").item(i).place();
            PodResources.of(containers.get(i).value(), "limits").forEach((name, limit) -> {
                if (own.getOrDefault(name, limit).compareTo(limit) < 0) {
                    spec.problems()
                            .invalid(
                                    at.key(name).field("limits"),
                                    limit.toString(),
                                    "must be less than or equal to pod limits of " + own.get(name));
                }
            });
        }
    }
}
