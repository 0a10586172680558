package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.SelectorRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Validates the fields with which admission webhooks, policies and bindings select requests. Stateless. */
final class MatchRules {
    private static final List<String> OPERATIONS = List.of("*", "CONNECT", "CREATE", "DELETE", "UPDATE");
    private static final int MAX_CONDITIONS = 64;

    private MatchRules() {}

    /** Validates the match policy and the selectors. */
    static void selection(Field holder) {
        holder.get("matchPolicy").oneOfIfPresent(List.of("Equivalent", "Exact"));
        SelectorRules.labels(holder.get("namespaceSelector"));
        SelectorRules.labels(holder.get("objectSelector"));
    }

    /** Validates {@code matchConstraints} of a policy or {@code matchResources} of a binding. */
    static void resources(Field match) {
        selection(match);
        for (String list : List.of("resourceRules", "excludeResourceRules")) {
            for (Field rule : match.get(list).items()) {
                Set<String> seen = new HashSet<>();
                for (Field name : rule.get("resourceNames").items()) {
                    name.check(Names::pathSegment);
                    if (!seen.add(name.text())) {
                        name.duplicate();
                    }
                }
                rule(rule);
            }
        }
    }

    static void rule(Field rule) {
        wildcardList(rule.get("operations"), "operations");
        rule.get("operations").items().forEach(each -> each.oneOf(OPERATIONS));
        wildcardList(rule.get("apiGroups"), "API groups");
        wildcardList(rule.get("apiVersions"), "API versions");
        rule.get("apiVersions").items().forEach(Field::require);
        if (rule.get("resources").require()) {
            resourceList(rule.get("resources"));
        }
        rule.get("scope").oneOfIfPresent(List.of("*", "Cluster", "Namespaced"));
    }

    private static void wildcardList(Field list, String name) {
        if (list.require() && list.size() > 1 && list.texts().contains("*")) {
            list.invalid("if '*' is present, must not specify other " + name);
        }
    }

    /** Validates a rule's list of resources. No entry may follow a wildcard that includes that entry. */
    private static void resourceList(Field list) {
        Set<String> earlier = new HashSet<>();
        String lastPlain = "*";
        for (Field resource : list.items()) {
            if (!resource.require()) {
                continue;
            }
            String[] parts = resource.text().split("/", 2);
            if (parts.length == 1) {
                lastPlain = resource.text();
            } else {
                Stream.of(parts[0] + "/*", "*/" + parts[1])
                        .filter(earlier::contains)
                        .findFirst()
                        .ifPresent(wildcard -> resource.invalid(
                                "if '%s' is present, must not specify %s".formatted(wildcard, resource.text())));
            }
            earlier.add(resource.text());
        }
        if (list.size() > 1 && earlier.contains("*/*")) {
            list.invalid("if '*/*' is present, must not specify other resources");
        }
        if (earlier.contains("*") && !lastPlain.equals("*")) {
            list.invalid("if '*' is present, must not specify other resources without subresources");
        }
    }

    /** Validates the number and the names of match conditions; {@link PolicyExpressions} compiles them. */
    static void conditions(Field conditions) {
        conditions.maxItems(MAX_CONDITIONS);
        Set<String> names = new HashSet<>();
        for (Field condition : conditions.items()) {
            Field name = condition.get("name");
            name.requireAndCheck(Names::qualified);
            if (!name.isEmpty() && !names.add(name.text())) {
                name.duplicate();
            }
        }
    }
}
