package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authn.Caller;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the permissions that a caller would grant without holding them. Thread-safe. */
public final class Escalation {
    /** The maximum number of permissions in one check. The largest default role, admin, has about 500. */
    public static final int MAX_PERMISSIONS = 100_000;
    /** String comparisons for one check, at worst about a second of CPU time. */
    private static final double MAX_COMPARISONS = 500e6;

    private static final int MAX_REPORTED = 50;

    private Escalation() {}

    /** True if {@link #notCovered} can compare these rules within its budget. */
    public static boolean isCheckable(List<PolicyRule> own, List<PolicyRule> wanted) {
        double permissions = wanted.stream().mapToDouble(PolicyRule::atomCount).sum();
        double held = own.stream().mapToDouble(PolicyRule::size).sum();
        return permissions <= MAX_PERMISSIONS && permissions * held <= MAX_COMPARISONS;
    }

    /**
     * Returns the wanted permissions that none of the caller's own rules covers. Each result is a rule with one verb and one target. The
     * stream is computed lazily.
     */
    public static Stream<PolicyRule> notCovered(List<PolicyRule> own, List<PolicyRule> wanted) {
        return wanted.stream()
                .flatMap(PolicyRule::atoms)
                .filter(atom -> own.stream().noneMatch(each -> each.covers(atom)));
    }

    /** The first few of {@link #notCovered}: as many as a message shows. */
    public static List<PolicyRule> firstNotCovered(List<PolicyRule> own, List<PolicyRule> wanted) {
        return notCovered(own, wanted).limit(MAX_REPORTED).toList();
    }

    /** Returns upstream's error message. */
    public static String text(Caller caller, List<PolicyRule> missing) {
        StringBuilder text =
                new StringBuilder("user \"%s\" (groups=%s) is attempting to grant RBAC permissions not currently held:"
                        .formatted(caller.user(), quoted(caller.groups())));
        merged(missing).map(rule -> "\n{" + compact(rule) + "}").sorted().forEach(text::append);
        return text.toString();
    }

    /** Merges single-verb rules for the same resource into one rule. */
    private static Stream<PolicyRule> merged(List<PolicyRule> atoms) {
        Map<PolicyRule, List<String>> verbs = new LinkedHashMap<>();
        for (PolicyRule atom : atoms) {
            PolicyRule target = atom.nonResourceUrls().isEmpty() ? withVerbs(atom, List.of()) : atom;
            verbs.computeIfAbsent(target, _ -> new ArrayList<>()).addAll(atom.verbs());
        }
        return verbs.entrySet().stream()
                .map(each -> withVerbs(
                        each.getKey(), each.getValue().stream().distinct().toList()));
    }

    private static PolicyRule withVerbs(PolicyRule rule, List<String> verbs) {
        return new PolicyRule(verbs, rule.apiGroups(), rule.resources(), rule.resourceNames(), rule.nonResourceUrls());
    }

    private static String compact(PolicyRule rule) {
        List<String> parts = new ArrayList<>();
        add(parts, "APIGroups", rule.apiGroups());
        add(parts, "Resources", rule.resources());
        add(parts, "NonResourceURLs", rule.nonResourceUrls());
        add(parts, "ResourceNames", rule.resourceNames());
        add(parts, "Verbs", rule.verbs());
        return String.join(", ", parts);
    }

    private static void add(List<String> parts, String name, List<String> values) {
        if (!values.isEmpty()) {
            parts.add(name + ":" + quoted(values));
        }
    }

    private static String quoted(List<String> values) {
        return "["
                + String.join(
                        " ", values.stream().map(value -> "\"" + value + "\"").toList()) + "]";
    }
}
