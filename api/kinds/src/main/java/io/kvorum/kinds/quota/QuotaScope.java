package io.kvorum.kinds.quota;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.kinds.pod.QosClass;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A scope that selects the objects to which a quota applies. Immutable.
 *
 * @param operator Exists, DoesNotExist, In or NotIn
 */
record QuotaScope(String name, String operator, List<String> values) {
    static List<QuotaScope> of(JsonNode quotaSpec) {
        List<QuotaScope> scopes = new ArrayList<>();
        Tree.texts(quotaSpec, "scopes").forEach(name -> scopes.add(new QuotaScope(name, "Exists", List.of())));
        for (JsonNode each : Tree.objects(quotaSpec, "scopeSelector", "matchExpressions")) {
            scopes.add(new QuotaScope(
                    Tree.text(each, "scopeName"), Tree.text(each, "operator"), Tree.texts(each, "values")));
        }
        return List.copyOf(scopes);
    }

    /** Returns true if this scope selects the object. All scopes apply to pods, except one that applies to claims. */
    boolean covers(GroupVersionResource resource, JsonNode object) {
        JsonNode spec = Tree.at(object, "spec");
        return switch (resource.qualified()) {
            case "pods" -> coversPod(spec);
            case "persistentvolumeclaims" ->
                name.equals("VolumeAttributesClass") && selects(Tree.text(spec, "volumeAttributesClassName"));
            default -> false;
        };
    }

    private boolean coversPod(JsonNode spec) {
        return switch (name) {
            case "Terminating" -> Tree.has(spec, "activeDeadlineSeconds");
            case "NotTerminating" -> !Tree.has(spec, "activeDeadlineSeconds");
            case "BestEffort" -> QosClass.of(spec).equals("BestEffort");
            case "NotBestEffort" -> !QosClass.of(spec).equals("BestEffort");
            case "PriorityClass" -> selects(Tree.text(spec, "priorityClassName"));
            case "CrossNamespacePodAffinity" -> reachesOtherNamespaces(spec);
            default -> false;
        };
    }

    private boolean selects(String value) {
        return switch (operator) {
            case "Exists" -> !value.isEmpty();
            case "DoesNotExist" -> value.isEmpty();
            case "In" -> values.contains(value);
            case "NotIn" -> !values.contains(value);
            default -> false;
        };
    }

    private static boolean reachesOtherNamespaces(JsonNode spec) {
        return Stream.of("podAffinity", "podAntiAffinity")
                .map(kind -> Tree.at(spec, "affinity", kind))
                .flatMap(affinity -> Stream.concat(
                        Tree.objects(affinity, "requiredDuringSchedulingIgnoredDuringExecution").stream(),
                        Tree.objects(affinity, "preferredDuringSchedulingIgnoredDuringExecution").stream()
                                .map(term -> Tree.at(term, "podAffinityTerm"))))
                .anyMatch(term -> !Tree.texts(term, "namespaces").isEmpty() || Tree.has(term, "namespaceSelector"));
    }
}
