package io.kvorum.apimachinery.selector;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A field selector, which matches if all its terms do. Immutable. */
public record FieldSelector(List<Term> terms) {
    public static final FieldSelector EVERYTHING = new FieldSelector(List.of());

    public FieldSelector {
        terms = List.copyOf(terms);
    }

    /** One field, and the value that it must (or must not) have. */
    public record Term(String field, boolean isEqual, String value) {
        @Override
        public String toString() {
            return field
                    + (isEqual ? "=" : "!=")
                    + value.replace("\\", "\\\\").replace(",", "\\,").replace("=", "\\=");
        }
    }

    /**
     * Parses a selector such as {@code metadata.name=x,spec.nodeName!=y}. A backslash escapes a comma, an equals sign or a backslash.
     *
     * @throws MalformedSelector with upstream's error message
     */
    public static FieldSelector parse(String text) {
        List<Term> terms = new ArrayList<>();
        for (String part : split(text)) {
            if (!part.isEmpty()) {
                terms.add(term(part, text));
            }
        }
        return new FieldSelector(terms);
    }

    /** Splits the text at unescaped commas. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == ',') {
                parts.add(text.substring(start, i));
                start = i + 1;
            }
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static Term term(String part, String whole) {
        for (int i = 0; i < part.length(); i++) {
            String sign = part.startsWith("!=", i)
                    ? "!="
                    : part.startsWith("==", i) ? "==" : part.startsWith("=", i) ? "=" : "";
            if (!sign.isEmpty()) {
                return new Term(part.substring(0, i), !sign.equals("!="), unescaped(part.substring(i + sign.length())));
            }
        }
        throw new MalformedSelector("invalid selector: '%s'; can't understand '%s'".formatted(whole, part));
    }

    private static String unescaped(String value) {
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '\\') {
                char escaped = i + 1 < value.length() ? value.charAt(i + 1) : ' ';
                if (escaped != '\\' && escaped != ',' && escaped != '=') {
                    throw new MalformedSelector("invalid field selector: invalid escape sequence: \\" + escaped);
                }
                plain.append(escaped);
                i++;
            } else if (c == ',' || c == '=') {
                throw new MalformedSelector("invalid field selector: unescaped rune in value: " + c);
            } else {
                plain.append(c);
            }
        }
        return plain.toString();
    }

    public boolean isEverything() {
        return terms.isEmpty();
    }

    /** @param fields returns the value for a field label, or the empty string if the field is absent */
    public boolean matches(UnaryOperator<String> fields) {
        for (Term term : terms) {
            if (fields.apply(term.field()).equals(term.value()) != term.isEqual()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the exact value that the selector requires for the field, so that a single object or a node's pods can be read directly. */
    public Optional<String> exact(String field) {
        return terms.stream()
                .filter(term -> term.isEqual() && term.field().equals(field))
                .map(Term::value)
                .findFirst();
    }

    /** Formats the selector in the syntax that {@link #parse} accepts. */
    @Override
    public String toString() {
        return terms.stream().map(Term::toString).collect(Collectors.joining(","));
    }
}
