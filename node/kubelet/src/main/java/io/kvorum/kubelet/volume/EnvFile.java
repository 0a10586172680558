package io.kvorum.kubelet.volume;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses an env file in the shell subset that Kubernetes allows: {@code NAME='value'}, where a value may span lines. */
final class EnvFile {
    private static final Pattern NOTHING = Pattern.compile("[ \\t]*+(?:#[^\\n]*+)?(?:\\r?\\n|\\z)");
    private static final Pattern VARIABLE =
            Pattern.compile("[ \\t]*+([^\\s=']++)[ \\t]*+=[ \\t]*+'([^']*+)'[ \\t]*+(?:\\r?\\n|\\z)");

    private EnvFile() {}

    /**
     * If a name appears twice, the last value applies.
     *
     * @throws IllegalArgumentException for an invalid line, with its number but not its text, which may be secret
     */
    static Map<String, String> parse(String text) {
        Map<String, String> values = new TreeMap<>();
        int at = 0;
        while (at < text.length()) {
            Matcher variable = VARIABLE.matcher(text).region(at, text.length());
            Matcher nothing = NOTHING.matcher(text).region(at, text.length());
            if (variable.lookingAt()) {
                values.put(variable.group(1), variable.group(2));
                at = variable.end();
            } else if (nothing.lookingAt()) {
                at = nothing.end();
            } else {
                long line = 1
                        + text.substring(0, at)
                                .chars()
                                .filter(each -> each == '\n')
                                .count();
                throw new IllegalArgumentException("line " + line + " is not of the form NAME='value'");
            }
        }
        return values;
    }
}
