package io.kvorum.cel;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes field names for CEL: {@code my-field} becomes {@code my__dash__field}. Stateless. */
public final class FieldNames {
    /** Reserved words of the language. */
    private static final Set<String> RESERVED = Set.of(
            "true",
            "false",
            "null",
            "in",
            "as",
            "break",
            "const",
            "continue",
            "else",
            "for",
            "function",
            "if",
            "import",
            "let",
            "loop",
            "package",
            "namespace",
            "return",
            "var",
            "void",
            "while");

    private static final Pattern EXPRESSIBLE = Pattern.compile("[A-Za-z_.\\-/][A-Za-z0-9_.\\-/]*");
    private static final Pattern ESCAPED = Pattern.compile("__(underscores|dot|dash|slash|[a-z]+)__");

    private FieldNames() {}

    /** @return empty for a name that cannot be escaped */
    static Optional<String> escape(String name) {
        if (!EXPRESSIBLE.matcher(name).matches()) {
            return Optional.empty();
        }
        if (RESERVED.contains(name)) {
            return Optional.of("__" + name + "__");
        }
        String escaped = name.replace("__", "__underscores__")
                .replace(".", "__dot__")
                .replace("-", "__dash__")
                .replace("/", "__slash__");
        return Optional.of(escaped);
    }

    /** A reserved word can be used as a field name with or without escaping. */
    public static boolean isReserved(String name) {
        return RESERVED.contains(name);
    }

    static String unescape(String name) {
        if (!name.contains("__")) {
            return name;
        }
        return ESCAPED.matcher(name)
                .replaceAll(match -> Matcher.quoteReplacement(
                        switch (match.group(1)) {
                            case "underscores" -> "__";
                            case "dot" -> ".";
                            case "dash" -> "-";
                            case "slash" -> "/";
                            default -> RESERVED.contains(match.group(1)) ? match.group(1) : match.group();
                        }));
    }
}
