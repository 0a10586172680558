package io.kvorum.site.install;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes words and variables with the quotes and backslashes of a shell. It expands nothing. Stateless. */
public final class ShellWords {
    private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'|\\\\(.)";
    private static final Pattern PART = Pattern.compile(QUOTED, Pattern.DOTALL);
    private static final Pattern WORD =
            Pattern.compile("(?!\\\\\n)(?:" + QUOTED + "|[^\\s\"'\\\\]++|\\\\\\z)++", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile(
            "(?ms)^[ \\t]*(?:export )?(?<name>\\w+)=(?<value>(?=[\"'])(?:" + QUOTED + "|[^\\n])*+|[^\\n]*)");

    private ShellWords() {}

    /** Splits a text into words and removes their quotes. */
    public static List<String> split(String text) {
        return WORD.matcher(text)
                .results()
                .map(word -> PART.matcher(word.group()).replaceAll(part -> Matcher.quoteReplacement(content(part))))
                .toList();
    }

    private static String content(MatchResult part) {
        return part.group(1) != null
                ? part.group(1).replaceAll("\\\\(?:\n|([\\\\\"$`]))", "$1")
                : Objects.requireNonNullElseGet(
                        part.group(2), () -> part.group(3).replace("\n", ""));
    }

    static boolean hasUnterminatedQuote(String text) {
        return PART.matcher(text).replaceAll("").matches("(?s).*[\"'].*");
    }

    /** Reads an environment file of systemd or OpenRC. */
    public static Map<String, String> variables(String text) {
        Map<String, String> variables = new TreeMap<>();
        VARIABLE.matcher(text)
                .results()
                .forEach(line -> variables.put(
                        line.group("name"), value(line.group("value").strip())));
        return variables;
    }

    /** As in systemd, quotes and spaces are literal in a value that does not begin with a quote. */
    private static String value(String text) {
        return text.matches("(?s)[\"'].*") ? String.join(" ", split(text)) : text.replaceAll("\\\\(.)", "$1");
    }

    static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
