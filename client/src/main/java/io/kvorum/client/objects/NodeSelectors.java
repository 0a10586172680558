package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Matches a node against a node selector, such as a volume's node affinity. Pure functions. */
public final class NodeSelectors {
    private NodeSelectors() {}

    /** Returns true if the node meets all requirements of at least one term. An empty term matches nothing. */
    public static boolean matches(NodeSelector selector, Node node) {
        Map<String, String> labels =
                Optional.ofNullable(node.getMetadata().getLabels()).orElse(Map.of());
        Map<String, String> fields = Map.of("metadata.name", node.getMetadata().getName());
        return selector.getNodeSelectorTerms().stream().anyMatch(term -> matches(term, labels, fields));
    }

    private static boolean matches(NodeSelectorTerm term, Map<String, String> labels, Map<String, String> fields) {
        boolean isEmpty =
                term.getMatchExpressions().isEmpty() && term.getMatchFields().isEmpty();
        return !isEmpty
                && term.getMatchExpressions().stream()
                        .allMatch(requirement -> matches(requirement, labels.get(requirement.getKey())))
                && term.getMatchFields().stream()
                        .allMatch(requirement -> matches(requirement, fields.get(requirement.getKey())));
    }

    /** @param value of the label or field that the requirement names; null if the node has none */
    public static boolean matches(NodeSelectorRequirement requirement, @Nullable String value) {
        return switch (requirement.getOperator()) {
            case "In" -> value != null && requirement.getValues().contains(value);
            case "NotIn" -> value == null || !requirement.getValues().contains(value);
            case "Exists" -> value != null;
            case "DoesNotExist" -> value == null;
            case "Gt" -> value != null && compare(value, requirement) > 0;
            case "Lt" -> value != null && compare(value, requirement) < 0;
            default -> false;
        };
    }

    private static int compare(String value, NodeSelectorRequirement requirement) {
        try {
            return Long.compare(
                    Long.parseLong(value),
                    Long.parseLong(requirement.getValues().getFirst()));
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }

    /** Formats a selector for messages, such as {@code kubernetes.io/hostname In [a]}. */
    public static String text(NodeSelector selector) {
        return selector.getNodeSelectorTerms().stream()
                .map(term -> Stream.concat(term.getMatchExpressions().stream(), term.getMatchFields().stream())
                        .map(NodeSelectors::text)
                        .collect(Collectors.joining(" and ")))
                .collect(Collectors.joining(" or "));
    }

    private static String text(NodeSelectorRequirement requirement) {
        String values = requirement.getValues().isEmpty() ? "" : " " + requirement.getValues();
        return requirement.getKey() + " " + requirement.getOperator() + values;
    }
}
