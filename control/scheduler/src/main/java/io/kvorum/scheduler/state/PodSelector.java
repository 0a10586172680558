package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of pods, described by namespaces and labels. It does not refer to the pod that declared it, so the replicas of a workload
 * have equal selectors. Immutable.
 *
 * @param namespaces a pod must be in each of these sets
 */
public record PodSelector(List<Namespaces> namespaces, Set<Requirement> requirements, boolean includesTerminating) {
    private static final String IN = "In";
    private static final Requirement NOTHING = new Requirement("", IN, Set.of());

    /** The named namespaces and those that the selector matches. */
    public record Namespaces(Set<String> named, @Nullable LabelSelector selector) {}

    /** A condition on one label. */
    public record Requirement(String key, String operator, Set<String> values) {
        boolean isIn() {
            return IN.equals(operator);
        }

        boolean matches(@Nullable String value) {
            return switch (operator) {
                case IN -> value != null && values.contains(value);
                case "NotIn" -> value == null || !values.contains(value);
                case "Exists" -> value != null;
                case "DoesNotExist" -> value == null;
                default -> false;
            };
        }
    }

    static PodSelector of(PodAffinityTerm term, PodInfo owner) {
        Set<Requirement> requirements = requirements(term.getLabelSelector());
        addOwnLabels(term.getMatchLabelKeys(), IN, owner, requirements);
        addOwnLabels(term.getMismatchLabelKeys(), "NotIn", owner, requirements);
        boolean isOwn = term.getNamespaces().isEmpty() && term.getNamespaceSelector() == null;
        Set<String> named = isOwn ? Set.of(owner.namespace()) : Set.copyOf(term.getNamespaces());
        return new PodSelector(List.of(new Namespaces(named, term.getNamespaceSelector())), requirements, true);
    }

    public static PodSelector of(TopologySpreadConstraint constraint, PodInfo owner) {
        Set<Requirement> requirements = requirements(constraint.getLabelSelector());
        addOwnLabels(constraint.getMatchLabelKeys(), IN, owner, requirements);
        if (requirements.isEmpty()) {
            requirements.add(NOTHING); // unlike in an affinity term, an empty selector counts no pods
        }
        return new PodSelector(List.of(new Namespaces(Set.of(owner.namespace()), null)), requirements, false);
    }

    public static PodSelector of(String namespace, Map<String, String> labels) {
        return new PodSelector(
                List.of(new Namespaces(Set.of(namespace), null)),
                requirements(new LabelSelector(List.of(), labels)),
                true);
    }

    /** Returns the selector's requirements. A missing selector selects nothing, and an empty one selects everything. */
    private static Set<Requirement> requirements(@Nullable LabelSelector selector) {
        Set<Requirement> requirements = HashSet.newHashSet(2);
        if (selector == null) {
            requirements.add(NOTHING);
            return requirements;
        }
        if (selector.getMatchLabels() != null) {
            for (Map.Entry<String, String> label : selector.getMatchLabels().entrySet()) {
                requirements.add(new Requirement(label.getKey(), IN, Set.of(label.getValue())));
            }
        }
        for (LabelSelectorRequirement each : selector.getMatchExpressions()) {
            requirements.add(new Requirement(each.getKey(), each.getOperator(), Set.copyOf(each.getValues())));
        }
        return requirements;
    }

    private static void addOwnLabels(List<String> keys, String operator, PodInfo owner, Set<Requirement> requirements) {
        for (String key : keys) {
            String value = owner.labels().get(key);
            if (value != null) {
                requirements.add(new Requirement(key, operator, Set.of(value)));
            }
        }
    }

    PodSelector and(PodSelector other) {
        List<Namespaces> allNamespaces = new ArrayList<>(namespaces);
        allNamespaces.addAll(other.namespaces);
        Set<Requirement> allRequirements = new HashSet<>(requirements);
        allRequirements.addAll(other.requirements);
        return new PodSelector(allNamespaces, allRequirements, includesTerminating && other.includesTerminating);
    }

    /** Returns the only namespaces that can contain matching pods, or null if that depends on namespace labels. */
    @Nullable
    Set<String> namedNamespaces() {
        for (Namespaces each : namespaces) {
            if (each.selector == null) {
                return each.named;
            }
        }
        return null;
    }

    /** @param namespaceLabels the labels of the pod's namespace */
    public boolean matches(PodInfo pod, Map<String, String> namespaceLabels) {
        Map<String, String> labels = pod.labels();
        for (Requirement requirement : requirements) {
            if (!requirement.matches(labels.get(requirement.key))) {
                return false;
            }
        }
        for (Namespaces each : namespaces) {
            if (!each.named.contains(pod.namespace()) && !LabelSelectors.matches(each.selector, namespaceLabels)) {
                return false;
            }
        }
        return includesTerminating || !PodState.isDeleting(pod.pod());
    }
}
