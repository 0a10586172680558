package io.kvorum.model.regex;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates the number of instructions of an RE2 expression before it is compiled. RE2 expands each repetition, so {@code
 * ((a{1000}){1000}){1000}} would exhaust memory. Stateless.
 */
final class RegexProgramSize {
    /** A size that exceeds any limit, but does not overflow when added or multiplied. */
    static final long ENDLESS = 1_000_000_000;

    private static final int DEEPEST = 1_000;
    private static final int MAX_DIGITS = 4;
    private static final Pattern REPETITION = Pattern.compile("\\{(\\d+)(?:,(\\d*))?}");
    /** Parts without an instruction, after which a repetition applies to the part before them. */
    private static final Pattern TRANSPARENT = Pattern.compile("\\(\\?[a-zA-Z-]*+\\)|\\\\Q\\\\E");

    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
    /** The size of a Unicode class's table in instructions. Repetitions share the table. */
    private static final int TABLE = 100;

    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]++:]");

    private RegexProgramSize() {}

    static long of(String expression) {
        // after a hyphen, "[:" either ends a range or starts a named class
        long instructions = expression.contains("-[:") ? upperBound(expression) : instructions(expression);
        return instructions
                + TABLE * UNICODE_CLASS.matcher(expression).results().count();
    }

    /** Returns the size if every repetition applied to the whole expression. */
    private static long upperBound(String expression) {
        return REPETITION
                .matcher(expression)
                .results()
                .mapToLong(each -> repetitions(each.group()))
                .reduce(expression.length(), (size, count) -> Math.min(ENDLESS, size * count));
    }

    private static long instructions(String expression) {
        Matcher transparent = TRANSPARENT.matcher(expression);
        Deque<Long> outside = new ArrayDeque<>();
        long before = 0;
        long last = 0;
        int end;
        for (int at = 0; at < expression.length(); at = end) {
            if (transparent.region(at, expression.length()).lookingAt()) {
                end = transparent.end();
                continue;
            }
            end = endOfPart(expression, at);
            switch (expression.charAt(at)) {
                case '(' -> {
                    outside.push(before + last);
                    before = 0;
                    last = 0;
                }
                case ')' -> {
                    last = Math.min(ENDLESS, before + last + 2);
                    before = outside.isEmpty() ? 0 : outside.pop();
                }
                case '*', '+', '?' -> last++;
                case '{' -> last = Math.min(ENDLESS, (last + 1) * repetitions(expression.substring(at, end)));
                default -> {
                    before += last;
                    last = expression.startsWith("\\Q", at) ? end - at : 1;
                }
            }
            if (outside.size() > DEEPEST) {
                return ENDLESS;
            }
        }
        return Math.min(ENDLESS, before + last);
    }

    /** Returns the index after a character, an escape, quoted text, a class or a repetition. */
    private static int endOfPart(String expression, int at) {
        return switch (expression.charAt(at)) {
            case '\\' -> endOfEscape(expression, at);
            case '[' -> endOfClass(expression, at);
            case '{' -> {
                Matcher repetition = REPETITION.matcher(expression).region(at, expression.length());
                yield repetition.lookingAt() ? repetition.end() : at + 1;
            }
            default -> at + 1;
        };
    }

    private static int endOfEscape(String expression, int at) {
        if (expression.startsWith("\\Q", at)) {
            return behind("\\E", expression, at);
        }
        boolean hasBraces = at + 2 < expression.length()
                && "pPx".indexOf(expression.charAt(at + 1)) >= 0
                && expression.charAt(at + 2) == '{';
        return hasBraces ? behind("}", expression, at) : Math.min(at + 2, expression.length());
    }

    private static int behind(String mark, String expression, int from) {
        int found = expression.indexOf(mark, from);
        return found < 0 ? expression.length() : found + mark.length();
    }

    /** Finds the end of a character class. A closing bracket in the first position is a literal. */
    private static int endOfClass(String expression, int open) {
        int at = expression.startsWith("^", open + 1) ? open + 2 : open + 1;
        at = expression.startsWith("]", at) ? at + 1 : at;
        Matcher named = NAMED_CLASS.matcher(expression);
        while (at < expression.length() && expression.charAt(at) != ']') {
            boolean isNamed = named.region(at, expression.length()).lookingAt();
            at = isNamed ? named.end() : at + (expression.charAt(at) == '\\' ? 2 : 1);
        }
        return Math.min(at + 1, expression.length());
    }

    /** Returns the larger number of {@code {2,5}}; 1 for a literal brace. */
    private static long repetitions(String braces) {
        Matcher numbers = REPETITION.matcher(braces);
        if (!numbers.matches()) {
            return 1;
        }
        String most = numbers.group(2) == null || numbers.group(2).isEmpty() ? numbers.group(1) : numbers.group(2);
        return most.length() > MAX_DIGITS ? ENDLESS : Math.max(1, Long.parseLong(most));
    }
}
