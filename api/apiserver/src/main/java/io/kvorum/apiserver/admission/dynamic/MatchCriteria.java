package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.selector.MalformedSelector;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Selects the requests that a webhook, policy or policy binding applies to. Immutable. */
public final class MatchCriteria {
    private final List<Rule> rules;
    private final List<Rule> exceptions;
    private final boolean hasEquivalents;
    private final LabelSelector namespaces;
    private final LabelSelector objects;
    private final List<String> problems = new ArrayList<>();

    private MatchCriteria(JsonNode match, List<Rule> rules) {
        this.rules = List.copyOf(rules);
        this.exceptions = rules(match, "excludeResourceRules");
        this.hasEquivalents = !Tree.text(match, "matchPolicy").equals("Exact");
        this.namespaces = selector(match, "namespaceSelector");
        this.objects = selector(match, "objectSelector");
    }

    /** @param webhook an entry of a webhook configuration; without rules it matches nothing */
    public static MatchCriteria ofWebhook(JsonNode webhook) {
        return new MatchCriteria(webhook, rules(webhook, "rules"));
    }

    /** @param match a policy's {@code matchConstraints} or a binding's {@code matchResources}; without rules it matches all resources */
    public static MatchCriteria ofPolicy(JsonNode match) {
        List<Rule> rules = rules(match, "resourceRules");
        return new MatchCriteria(match, rules.isEmpty() ? List.of(Rule.EVERYTHING) : rules);
    }

    private static List<Rule> rules(JsonNode match, String field) {
        return Tree.objects(match, field).stream().map(Rule::of).toList();
    }

    private LabelSelector selector(JsonNode match, String field) {
        try {
            return Tree.has(match, field) ? LabelSelector.of(Tree.at(match, field)) : LabelSelector.EVERYTHING;
        } catch (MalformedSelector e) {
            problems.add(field + ": " + e.problem());
            return LabelSelector.EVERYTHING;
        }
    }

    List<Rule> rules() {
        return rules;
    }

    List<Rule> exceptions() {
        return exceptions;
    }

    /** Returns true for {@code matchPolicy: Equivalent}. */
    boolean hasEquivalents() {
        return hasEquivalents;
    }

    /** The namespace selector. */
    LabelSelector namespaces() {
        return namespaces;
    }

    /** The object selector. */
    LabelSelector objects() {
        return objects;
    }

    /** Returns the errors in the selectors, which may have been stored without validation. An invalid selector matches everything. */
    public List<String> problems() {
        return List.copyOf(problems);
    }
}
