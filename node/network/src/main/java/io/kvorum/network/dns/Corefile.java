package io.kvorum.network.dns;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.kvorum.model.regex.BoundedRegex;
import java.util.ArrayList;
import java.util.List;

/** Parses the Corefile syntax of CoreDNS: lines of tokens with optional blocks in braces. Pure; single use. */
final class Corefile {
    /** A plugin with its arguments, or the zones of a server; {@code block} holds the entries in its braces. */
    record Entry(int line, List<String> words, List<Entry> block) {
        Entry {
            words = List.copyOf(words);
            block = List.copyOf(block);
        }

        String name() {
            return words.getFirst();
        }

        List<String> arguments() {
            return words.subList(1, words.size());
        }
    }

    /** A Corefile syntax error. */
    static final class Malformed extends IllegalArgumentException {
        Malformed(int line, String what) {
            super("line " + line + ": " + what);
        }
    }

    private record Token(int line, String text, boolean isQuoted) {
        boolean is(String brace) {
            return !isQuoted && text.equals(brace);
        }
    }

    private final List<Token> tokens;
    private int next;

    private Corefile(List<Token> tokens) {
        this.tokens = tokens;
    }

    /** @throws Malformed with the line number */
    static List<Entry> parse(String text) {
        var file = new Corefile(tokens(text));
        List<Entry> entries = file.entries();
        if (file.next < file.tokens.size()) {
            throw new Malformed(file.tokens.get(file.next).line(), "unmatched closing brace");
        }
        return entries;
    }

    /**
     * Compiles a case-insensitive regular expression in Go's syntax. No query name can make matching slow.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static Pattern pattern(String expression) {
        try {
            return BoundedRegex.compile(expression, Pattern.CASE_INSENSITIVE);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Parses entries up to the block's closing brace or the end of the input. */
    private List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        while (next < tokens.size() && !tokens.get(next).is("}")) {
            entries.add(entry());
        }
        return entries;
    }

    private Entry entry() {
        Token first = tokens.get(next);
        int line = first.line();
        List<String> words = new ArrayList<>();
        while (next < tokens.size() && tokens.get(next).line() == line) {
            Token token = tokens.get(next);
            if (token.is("{")) {
                return new Entry(first.line(), named(words, first), block(token));
            }
            if (token.is("}")) {
                break;
            }
            next++;
            words.add(token.text());
            if (token.text().endsWith(",") && next < tokens.size()) {
                line = tokens.get(next).line(); // The list of zones continues.
            }
        }
        return new Entry(first.line(), named(words, first), List.of());
    }

    private static List<String> named(List<String> words, Token first) {
        if (words.isEmpty()) {
            throw new Malformed(first.line(), "a block has no name");
        }
        return words;
    }

    private List<Entry> block(Token brace) {
        next++;
        List<Entry> entries = entries();
        if (next == tokens.size()) {
            throw new Malformed(brace.line(), "this brace is never closed");
        }
        next++;
        return entries;
    }

    private static List<Token> tokens(String text) {
        List<Token> tokens = new ArrayList<>();
        int line = 1;
        int at = 0;
        while (at < text.length()) {
            char sign = text.charAt(at);
            if (sign == '\n') {
                line++;
                at++;
            } else if (Character.isWhitespace(sign)) {
                at++;
            } else if (sign == '#') {
                at = lineEnd(text, at);
            } else if (sign == '"') {
                int end = closingQuote(text, at, line);
                String quoted = text.substring(at + 1, end);
                tokens.add(new Token(line, quoted.replace("\\\"", "\""), true));
                line += Math.toIntExact(
                        quoted.chars().filter(each -> each == '\n').count());
                at = end + 1;
            } else {
                int end = wordEnd(text, at);
                tokens.add(new Token(line, text.substring(at, end), false));
                at = end;
            }
        }
        return tokens;
    }

    private static int lineEnd(String text, int from) {
        int end = text.indexOf('\n', from);
        return end < 0 ? text.length() : end;
    }

    private static int wordEnd(String text, int from) {
        int end = from;
        while (end < text.length() && !Character.isWhitespace(text.charAt(end))) {
            end++;
        }
        return end;
    }

    private static int closingQuote(String text, int open, int line) {
        for (int end = open + 1; end < text.length(); end++) {
            if (text.charAt(end) == '"' && text.charAt(end - 1) != '\\') {
                return end;
            }
        }
        throw new Malformed(line, "this quote is never closed");
    }
}
