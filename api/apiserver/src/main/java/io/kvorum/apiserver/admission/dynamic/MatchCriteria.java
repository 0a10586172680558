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

    /** @param webhook of a configuration, which its rules alone give something to do */
    public static MatchCriteria ofWebhook(JsonNode webhook) {
        return new MatchCriteria(webhook, rules(webhook, "rules"));
    }

    /** @param match a policy's {@code matchConstraints} or its binding's {@code matchResources}; without rules it is about all */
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

    /** Whether a rule also means other versions of what it names. */
    boolean hasEquivalents() {
        return hasEquivalents;
    }

    /** Of the labels of namespaces. */
    LabelSelector namespaces() {
        return namespaces;
    }

    /** Of the labels of objects. */
    LabelSelector objects() {
        return objects;
    }

    /** What is wrong with the selectors, which may have been stored before they were checked; one that cannot be read leaves nothing out. */
    public List<String> problems() {
        return List.copyOf(problems);
    }
}
