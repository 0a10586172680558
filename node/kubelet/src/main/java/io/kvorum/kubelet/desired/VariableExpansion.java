package io.kvorum.kubelet.desired;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Expands {@code $(NAME)} in commands, arguments and environment variables. Unknown names stay as written, and {@code $$} is a dollar
 * sign.
 */
public final class VariableExpansion {
    /** The Linux limit for one argument or variable. */
    private static final int MAX_STRING_CHARS = 128 << 10;
    /**
     * The size limit that applies separately to the environment, the command and the arguments. By default, Linux allows 2 MiB for all
     * three together.
     */
    private static final int MAX_TOTAL_CHARS = 4 << 20;

    private VariableExpansion() {}

    /** @throws SetupFailed when a word or all of them together get too long */
    public static List<String> expand(List<String> words, Map<String, String> variables) {
        List<String> expanded = new ArrayList<>();
        long chars = 0;
        for (String word : words) {
            expanded.add(expand(word, variables));
            chars += expanded.getLast().length();
            requireTotal("command line", chars);
        }
        return expanded;
    }

    static void requireTotal(String what, long chars) {
        if (chars > MAX_TOTAL_CHARS) {
            throw tooLong("the container's " + what, MAX_TOTAL_CHARS);
        }
    }

    private static SetupFailed tooLong(String what, int limit) {
        return new SetupFailed(
                "CreateContainerConfigError",
                "%s is longer than %d KiB after expansion; pass large values in a volume".formatted(what, limit >> 10));
    }

    /** @throws SetupFailed when the result is too long for a process */
    public static String expand(String text, Map<String, String> variables) {
        StringBuilder out = new StringBuilder(text.length());
        int lastClosing = text.lastIndexOf(')');
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            if (c != '$' || at + 1 == text.length()) {
                out.append(c);
                at++;
            } else if (text.charAt(at + 1) == '$') {
                out.append('$');
                at += 2;
            } else if (text.charAt(at + 1) == '(' && at < lastClosing) {
                int end = text.indexOf(')', at);
                String value = variables.get(text.substring(at + 2, end));
                out.append(value == null ? text.substring(at, end + 1) : value);
                at = end + 1;
            } else {
                out.append(c);
                at++;
            }
            if (out.length() > MAX_STRING_CHARS) {
                throw tooLong("an environment variable or argument", MAX_STRING_CHARS);
            }
        }
        return out.toString();
    }
}
