package io.kvorum.kubelet.registry;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.kvorum.model.regex.BoundedRegex;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** The {@code rewrite} rules of a mirror, in the syntax of Go's regular expressions. The first rule that matches applies. Immutable. */
public record RewriteRules(List<Rule> rules) {
    private static final Pattern REFERENCE = BoundedRegex.compile("\\$(?:(\\$)|\\{(\\w+)\\}|(\\w+))");

    public RewriteRules {
        rules = List.copyOf(rules);
    }

    public record Rule(Pattern pattern, String replacement) {}

    String apply(String repository) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(repository).find())
                .findFirst()
                .map(rule -> replaceAll(rule.pattern(), repository, match -> expand(rule, match)))
                .orElse(repository);
    }

    /** As in Go, an empty match directly after another one is skipped. */
    private static String replaceAll(Pattern pattern, String text, Function<Matcher, String> replacement) {
        var result = new StringBuilder();
        int end = -1;
        for (Matcher match = pattern.matcher(text); match.find(); ) {
            if (match.end() > end) {
                result.append(text, Math.max(0, end), match.start()).append(replacement.apply(match));
                end = match.end();
            }
        }
        return result.append(text.substring(Math.max(0, end))).toString();
    }

    /** As in Go, a reference to an unknown group is empty. */
    private static String expand(Rule rule, Matcher match) {
        return replaceAll(REFERENCE, rule.replacement(), reference -> {
            if (reference.group(1) != null) {
                return "$";
            }
            String name = Objects.requireNonNullElse(reference.group(2), reference.group(3));
            int group = name.matches("\\d{1,4}")
                    ? Integer.parseInt(name)
                    : rule.pattern().namedGroups().getOrDefault(name, Integer.MAX_VALUE);
            return group > match.groupCount() ? "" : Objects.requireNonNullElse(match.group(group), "");
        });
    }
}
