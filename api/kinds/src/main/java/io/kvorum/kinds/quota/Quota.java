package io.kvorum.kinds.quota;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.kinds.pod.PodResources;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.model.Quantity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * One ResourceQuota, which counts usage and rejects requests that exceed it. Immutable.
 *
 * @param hard the limit of each resource
 * @param used the usage in the quota's status; resources that were never counted are absent
 */
public record Quota(
        String name, SortedMap<String, Quantity> hard, SortedMap<String, Quantity> used, List<QuotaScope> scopes) {
    /** If a quota limits one of these, every container must specify it. */
    private static final Set<String> TO_BE_SPECIFIED =
            Set.of("cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory");

    public static Quota of(JsonNode object) {
        return new Quota(
                Tree.text(object, "metadata", "name"),
                amounts(object, "spec", "hard"),
                amounts(object, "status", "used"),
                QuotaScope.of(Tree.at(object, "spec")));
    }

    private static SortedMap<String, Quantity> amounts(JsonNode object, String part, String field) {
        SortedMap<String, Quantity> amounts = new TreeMap<>();
        Tree.textMap(object, part, field)
                .forEach((name, text) ->
                        ResourceRules.quantity(text).ifPresent(quantity -> amounts.put(name, quantity)));
        return amounts;
    }

    /** Returns true if the status has a usage for every limited resource. */
    public boolean isCounted() {
        return used.keySet().containsAll(hard.keySet());
    }

    public Quota using(SortedMap<String, Quantity> counted) {
        return new Quota(name, hard, counted, scopes);
    }

    /** Returns the object's usage of the limited resources; empty if it is outside the quota's scopes. */
    public SortedMap<String, Quantity> usage(GroupVersionResource resource, JsonNode object, Instant now) {
        if (!covers(resource, object)) {
            return new TreeMap<>();
        }
        SortedMap<String, Quantity> usage = Usage.of(resource, object, now);
        usage.keySet().retainAll(hard.keySet());
        return usage;
    }

    private boolean covers(GroupVersionResource resource, JsonNode object) {
        return scopes.stream().allMatch(scope -> scope.covers(resource, object));
    }

    /** Adds up the usage of these objects. */
    public void count(
            GroupVersionResource resource,
            Collection<? extends JsonNode> objects,
            Instant now,
            SortedMap<String, Quantity> total) {
        objects.forEach(object ->
                usage(resource, object, now).forEach((name, amount) -> total.merge(name, amount, Quantity::plus)));
    }

    /** Returns upstream's error if the pod does not specify a resource that the quota requires. */
    public Optional<String> violation(GroupVersionResource resource, JsonNode pod) {
        Set<String> wanted = new TreeSet<>(hard.keySet());
        wanted.retainAll(TO_BE_SPECIFIED);
        if (!resource.qualified().equals("pods") || wanted.isEmpty() || !covers(resource, pod)) {
            return Optional.empty();
        }
        JsonNode spec = Tree.at(pod, "spec");
        wanted.removeAll(specified(spec));
        SortedMap<String, Set<String>> silent = new TreeMap<>();
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : Tree.objects(spec, list)) {
                Set<String> missing = new TreeSet<>(wanted);
                missing.removeAll(specified(container));
                missing.forEach(name ->
                        silent.computeIfAbsent(name, _ -> new TreeSet<>()).add(Tree.text(container, "name")));
            }
        }
        List<String> texts = new ArrayList<>();
        silent.forEach((name, containers) -> texts.add(name + " for: " + String.join(",", containers)));
        return texts.isEmpty()
                ? Optional.empty()
                : Optional.of("failed quota: %s: must specify %s".formatted(name, String.join("; ", texts)));
    }

    private static Set<String> specified(JsonNode holder) {
        SortedMap<String, Quantity> declared = new TreeMap<>();
        Usage.addCompute(declared, PodResources.of(holder, "requests"), PodResources.of(holder, "limits"));
        return declared.keySet();
    }

    /** Returns the usage after adding these amounts. */
    public SortedMap<String, Quantity> with(SortedMap<String, Quantity> more) {
        SortedMap<String, Quantity> sum = new TreeMap<>(used);
        more.forEach((name, amount) -> sum.merge(name, amount, Quantity::plus));
        return sum;
    }

    /** Returns upstream's error if adding these amounts would exceed the quota. */
    public Optional<String> excess(SortedMap<String, Quantity> more) {
        SortedMap<String, Quantity> sum = with(more);
        Set<String> exceeded = more.keySet().stream()
                .filter(each -> limit(each).compareTo(sum.getOrDefault(each, Quantity.ZERO)) < 0)
                .collect(Collectors.toCollection(TreeSet::new));
        return exceeded.isEmpty()
                ? Optional.empty()
                : Optional.of("exceeded quota: %s, requested: %s, used: %s, limited: %s"
                        .formatted(name, text(more, exceeded), text(used, exceeded), text(hard, exceeded)));
    }

    private Quantity limit(String resource) {
        return hard.getOrDefault(resource, Quantity.ZERO);
    }

    private static String text(Map<String, Quantity> amounts, Set<String> chosen) {
        return chosen.stream()
                .map(each -> each + "=" + amounts.getOrDefault(each, Quantity.ZERO))
                .collect(Collectors.joining(","));
    }
}
