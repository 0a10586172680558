package io.kvorum.kubelet.volume;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code NAME='value'} lines as a shell would, of which Kubernetes allows just these; values may have several lines. */
final class EnvFile {
    private static final Pattern NOTHING = Pattern.compile("[ \\t]*+(?:#[^\\n]*+)?(?:\\r?\\n|\\z)");
    private static final Pattern VARIABLE =
            Pattern.compile("[ \\t]*+([^\\s=']++)[ \\t]*+=[ \\t]*+'([^']*+)'[ \\t]*+(?:\\r?\\n|\\z)");

    private EnvFile() {}

    /**
     * Of a name that stands there twice the last value counts.
     *
     * @throws IllegalArgumentException naming the line that is something else, without its text, which may be secret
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
