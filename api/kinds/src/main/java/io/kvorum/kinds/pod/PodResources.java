package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Quantity;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import tools.jackson.databind.JsonNode;

/** Computes the total resource requests and limits of a pod. Stateless. */
public final class PodResources {
    private PodResources() {}

    public static SortedMap<String, Quantity> requests(JsonNode spec) {
        SortedMap<String, Quantity> total = total(spec, "requests");
        add(total, amounts(Tree.at(spec, "overhead")));
        return total;
    }

    /** Returns the pod's total limits. The overhead is added only to resources that have a limit. */
    public static SortedMap<String, Quantity> limits(JsonNode spec) {
        SortedMap<String, Quantity> total = total(spec, "limits");
        SortedMap<String, Quantity> overhead = amounts(Tree.at(spec, "overhead"));
        overhead.keySet().retainAll(total.keySet());
        add(total, overhead);
        return total;
    }

    /** Pod-level resources take precedence over those of the containers. */
    private static SortedMap<String, Quantity> total(JsonNode spec, String kind) {
        SortedMap<String, Quantity> total = ofContainers(spec, kind);
        total.putAll(of(spec, kind));
        return total;
    }

    /**
     * Returns the total requests or limits of the containers. Regular containers run together with all sidecars, and an init container
     * runs only with the sidecars listed before it.
     */
    static SortedMap<String, Quantity> ofContainers(JsonNode spec, String kind) {
        SortedMap<String, Quantity> running = new TreeMap<>();
        Tree.objects(spec, "containers").forEach(container -> add(running, of(container, kind)));
        SortedMap<String, Quantity> sidecars = new TreeMap<>();
        SortedMap<String, Quantity> starting = new TreeMap<>();
        for (JsonNode container : Tree.objects(spec, "initContainers")) {
            SortedMap<String, Quantity> own = of(container, kind);
            if (Tree.text(container, "restartPolicy").equals("Always")) {
                add(sidecars, own);
            } else {
                add(own, sidecars);
                merge(starting, own, PodResources::larger);
            }
        }
        add(running, sidecars);
        merge(running, starting, PodResources::larger);
        return running;
    }

    /** @param holder the container or pod spec that contains {@code resources} */
    public static SortedMap<String, Quantity> of(JsonNode holder, String kind) {
        return amounts(Tree.at(holder, "resources", kind));
    }

    private static SortedMap<String, Quantity> amounts(JsonNode quantities) {
        SortedMap<String, Quantity> amounts = new TreeMap<>();
        quantities.forEachEntry((name, amount) ->
                ResourceRules.quantity(Tree.scalar(amount)).ifPresent(quantity -> amounts.put(name, quantity)));
        return amounts;
    }

    private static Quantity larger(Quantity one, Quantity other) {
        return Collections.max(List.of(one, other));
    }

    private static void add(SortedMap<String, Quantity> total, SortedMap<String, Quantity> more) {
        merge(total, more, Quantity::plus);
    }

    private static void merge(
            SortedMap<String, Quantity> total, SortedMap<String, Quantity> more, BinaryOperator<Quantity> how) {
        more.forEach((name, amount) -> total.merge(name, amount, how));
    }
}
