package io.kvorum.network.dns;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * A rule that rewrites a query name.
 *
 * @param goesOn true if further rules apply to the new name
 * @param isSubstring true to replace each match, instead of the whole name
 */
record NameRewrite(Pattern pattern, String replacement, boolean goesOn, boolean isSubstring) {
    private static final List<String> KINDS = List.of("exact", "prefix", "suffix", "substring", "regex");
    private static final java.util.regex.Pattern GROUP = java.util.regex.Pattern.compile("\\{(\\d+)}");

    private NameRewrite(Pattern pattern, String replacement, boolean goesOn) {
        this(pattern, replacement, goesOn, false);
    }

    /**
     * @param words the words after {@code rewrite}, such as {@code name suffix .shop.example .shop.svc.cluster.local}
     * @throws IllegalArgumentException if the rule is incomplete or does not rewrite names
     */
    static NameRewrite parse(List<String> words) {
        boolean goesOn = words.indexOf("continue") == 0;
        List<String> rule = goesOn || words.indexOf("stop") == 0 ? words.subList(1, words.size()) : words;
        if (rule.indexOf("name") != 0) {
            throw new IllegalArgumentException("only names can be rewritten, as in: rewrite name FROM TO");
        }
        boolean hasKind = rule.size() > 1 && KINDS.contains(rule.get(1));
        int first = hasKind ? 2 : 1;
        if (rule.size() < first + 2) {
            throw new IllegalArgumentException("expected two names, as in: rewrite name FROM TO");
        }
        String from = rule.get(first);
        String to = rule.get(first + 1);
        return switch (hasKind ? rule.get(1) : "exact") {
            case "prefix" ->
                new NameRewrite(Corefile.pattern("^" + Pattern.quote(full(from)) + "(.*)$"), full(to) + "{1}", goesOn);
            case "suffix" ->
                new NameRewrite(Corefile.pattern("^(.*)" + Pattern.quote(full(from)) + "$"), "{1}" + to, goesOn);
            case "substring" -> new NameRewrite(Corefile.pattern(Pattern.quote(full(from))), full(to), goesOn, true);
            case "regex" -> new NameRewrite(Corefile.pattern(from), to, goesOn);
            default -> new NameRewrite(Corefile.pattern("^" + Pattern.quote(full(from)) + "$"), to, goesOn);
        };
    }

    private static String full(String name) {
        return name.endsWith(".") ? name : name + ".";
    }

    /** Returns the rewritten name, or empty if the rule does not match. */
    Optional<Name> apply(Name name) {
        Matcher found = pattern.matcher(name.toString().toLowerCase(Locale.ROOT));
        if (!found.find()) {
            return Optional.empty();
        }
        String other = GROUP.matcher(replacement).replaceAll(reference -> {
            int group = Integer.parseInt(reference.group(1));
            String text = group <= found.groupCount() ? found.group(group) : null;
            return java.util.regex.Matcher.quoteReplacement(text == null ? "" : text);
        });
        try {
            return Optional.of(Name.fromString(
                    isSubstring ? found.replaceAll(Matcher.quoteReplacement(other)) : other, Name.root));
        } catch (TextParseException notAName) {
            return Optional.empty();
        }
    }
}
