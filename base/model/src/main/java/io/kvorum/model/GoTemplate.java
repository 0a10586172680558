package io.kvorum.model;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Interprets a part of Go's template language: {@code if}, {@code with}, {@code range}, {@code define}, {@code template}, variables,
 * pipelines and a few functions. Values are strings, booleans, integers, lists, maps and {@link Fields}; an empty map stands for nil.
 * Each call has its own state.
 */
public final class GoTemplate {
    private static final Pattern ACTION =
            Pattern.compile("\\{\\{(-\\s)?\\s*(/\\*.*?\\*/|.*?)\\s*?(\\s-)?}}", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*`|:=|[$.\\w]+|[^\\s,]");
    private static final Pattern VERB = Pattern.compile("%.?");
    private static final Pattern FUNCTION = Pattern.compile("(?!true$|false$)[a-zA-Z]\\w*");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");
    private static final int MAX_DEPTH = 50;
    private static final String DOT = ".";

    /** A value whose fields are computed when the template selects them. */
    @FunctionalInterface
    public interface Fields {
        /** Returns null if the field does not exist. */
        @Nullable
        Object field(String name);
    }

    private sealed interface Part {}

    private record Text(String text) implements Part {}

    private record Action(List<String> words) implements Part {}

    private record Block(List<String> words, List<Part> body, List<Part> otherwise) implements Part {}

    private final Deque<Part> input = new ArrayDeque<>();
    private final Map<String, List<Part>> templates = new HashMap<>();
    private final StringBuilder output = new StringBuilder();
    private final Map<String, UnaryOperator<Object>> functions;

    private GoTemplate(String text, Map<String, UnaryOperator<Object>> functions) {
        this.functions = functions;
        split(text);
    }

    /**
     * @param base the output of the template named {@code base}
     * @param functions further functions of one argument
     * @throws IllegalArgumentException if the template is invalid or unsupported
     */
    public static String render(String text, Object data, String base, Map<String, UnaryOperator<Object>> functions) {
        var template = new GoTemplate(text, functions);
        template.templates.put("base", List.of(new Text(base)));
        return template.execute(data);
    }

    /**
     * Renders a template whose actions each select one value, as in {@code .A.B} or {@code index .A "b"}, so its cost is linear.
     *
     * @throws IllegalArgumentException if the template has another action, or selects no string, number or boolean
     */
    public static String renderValues(String text, Object data) {
        var template = new GoTemplate(text, Map.of());
        for (Part part : template.input) {
            if (part instanceof Action(List<String> words)) {
                require(
                        words.size() == 1
                                ? !FUNCTION.matcher(words.getFirst()).matches()
                                : words.size() == 3 && words.getFirst().equals("index"),
                        "unsupported action \"%s\"".formatted(String.join(" ", words)));
            }
        }
        return template.execute(data);
    }

    /** Returns the text as a string literal that is valid in Go, JSON and TOML. */
    public static String quoted(Object value) {
        StringBuilder text = new StringBuilder("\"");
        value.toString().chars().forEach(each -> {
            if (each == '"' || each == '\\') {
                text.append('\\').append((char) each);
            } else if (each < ' ' || each == 0x7f) {
                text.append("\\u%04x".formatted(each));
            } else {
                text.append((char) each);
            }
        });
        return text.append('"').toString();
    }

    private String execute(Object data) {
        List<Part> parts = parse();
        require(input.isEmpty(), "unexpected end or else");
        run(parts, Map.of(DOT, data, "$", data), 0);
        return output.toString();
    }

    private void split(String text) {
        Matcher action = ACTION.matcher(text);
        int start = 0;
        while (action.find()) {
            String before = text.substring(start, action.start());
            input.add(new Text(action.group(1) == null ? before : before.stripTrailing()));
            if (!action.group(2).startsWith("/*")) {
                List<String> words = WORD.matcher(action.group(2))
                        .results()
                        .map(MatchResult::group)
                        .toList();
                require(!words.isEmpty(), "empty action");
                input.add(new Action(words));
            }
            start = action.end();
            while (action.group(3) != null && start < text.length() && Character.isWhitespace(text.charAt(start))) {
                start++;
            }
        }
        require(text.indexOf("{{", start) < 0, "unclosed action");
        input.add(new Text(text.substring(start)));
    }

    /** Stops before an {@code end} or {@code else} that belongs to the enclosing block. */
    private List<Part> parse() {
        List<Part> parts = new ArrayList<>();
        while (!input.isEmpty()) {
            List<String> words = input.peek() instanceof Action action ? action.words() : List.of("");
            if (List.of("end", "else").contains(words.getFirst())) {
                break;
            }
            Part next = input.remove();
            switch (words.getFirst()) {
                case "if", "with", "range" -> parts.add(parseBlock(words));
                case "define" ->
                    templates.put(
                            evaluate(rest(words, 1), Map.of()).toString(),
                            parseBlock(words).body());
                default -> parts.add(next);
            }
        }
        return parts;
    }

    private Block parseBlock(List<String> words) {
        List<Part> body = parse();
        if (!(input.poll() instanceof Action closing)) {
            throw new IllegalArgumentException(words.getFirst() + " has no end");
        }
        if (closing.words().getFirst().equals("end")) {
            return new Block(words, body, List.of());
        }
        List<String> condition = closing.words().size() == 1 ? List.of("if", "true") : rest(closing.words(), 1);
        return new Block(words, body, List.of(parseBlock(condition)));
    }

    private void run(List<Part> parts, Map<String, Object> outer, int depth) {
        require(depth < MAX_DEPTH, "templates are nested too deeply");
        Map<String, Object> scope = new HashMap<>(outer);
        for (Part part : parts) {
            switch (part) {
                case Text text -> output.append(text.text());
                case Block block -> runBlock(block, new HashMap<>(scope), depth + 1);
                case Action action -> runAction(action.words(), scope, depth + 1);
            }
        }
    }

    private void runAction(List<String> words, Map<String, Object> scope, int depth) {
        if (words.getFirst().equals("template") && words.size() > 1) {
            Object data = words.size() > 2 ? evaluate(rest(words, 2), scope) : Map.of();
            run(find(templates, value(words.get(1), scope).toString()), Map.of(DOT, data, "$", data), depth);
        } else if (words.indexOf(":=") == 1) {
            scope.put(words.getFirst(), evaluate(rest(words, 2), scope));
        } else {
            Object value = evaluate(words, scope);
            require(!(value instanceof Fields), words.getLast() + " is not a string, number or boolean");
            output.append(value);
        }
    }

    private void runBlock(Block block, Map<String, Object> scope, int depth) {
        String keyword = block.words().getFirst();
        int assignment = block.words().indexOf(":=");
        List<String> variables = block.words().subList(1, Math.max(1, assignment));
        Object value = evaluate(rest(block.words(), Math.max(1, assignment + 1)), scope);
        if (!isTrue(value)) {
            run(block.otherwise(), scope, depth);
            return;
        }
        Map<?, ?> items = keyword.equals("range") ? entries(value) : Map.of(0, value);
        items.forEach((key, item) -> {
            if (!variables.isEmpty()) {
                scope.put(variables.getFirst(), key);
                scope.put(variables.getLast(), item); // A single variable receives the item.
            }
            if (!keyword.equals("if")) {
                scope.put(DOT, item);
            }
            run(block.body(), scope, depth);
        });
    }

    private static Map<?, ?> entries(Object value) {
        SortedMap<Object, Object> entries = new TreeMap<>();
        switch (value) {
            case Map<?, ?> map -> entries.putAll(map);
            case List<?> list -> list.forEach(item -> entries.put(entries.size(), item));
            default -> throw new IllegalArgumentException("expected a map or a list");
        }
        return entries;
    }

    private Object evaluate(List<String> words, Map<String, Object> scope) {
        return pipeline(new ArrayDeque<>(words), scope, List.of());
    }

    /** Consumes the words up to the closing parenthesis. {@code piped} holds the previous command's result, if there is one. */
    private Object pipeline(Deque<String> words, Map<String, Object> scope, List<Object> piped) {
        require(!words.isEmpty(), "missing value");
        String function = FUNCTION.matcher(words.element()).matches() ? words.remove() : "";
        List<Object> arguments = new ArrayList<>();
        while (!words.isEmpty() && !List.of("|", ")").contains(words.element())) {
            String word = words.remove();
            arguments.add(word.equals("(") ? pipeline(words, scope, List.of()) : value(word, scope));
        }
        arguments.addAll(piped);
        require(function.isEmpty() ? arguments.size() == 1 : !arguments.isEmpty(), "wrong number of arguments");
        Object result = function.isEmpty() ? arguments.getFirst() : call(function, arguments);
        return "|".equals(words.poll()) ? pipeline(words, scope, List.of(result)) : result;
    }

    private static Object value(String word, Map<String, Object> scope) {
        if (word.startsWith("`") && word.length() > 1) {
            return word.substring(1, word.length() - 1);
        }
        if (word.startsWith(DOT) || word.startsWith("$")) {
            List<String> names = word.equals(DOT) ? List.of("") : List.of(word.split("\\.", -1));
            Object value = find(scope, word.startsWith(DOT) ? DOT : names.getFirst());
            for (String name : rest(names, 1)) {
                value = field(value, name);
            }
            return value;
        }
        if (word.startsWith("\"") && word.length() > 1) {
            return ESCAPE.matcher(word.substring(1, word.length() - 1))
                    .replaceAll(escape -> Matcher.quoteReplacement(
                            escape.group(1) == null
                                    ? escape.group().translateEscapes()
                                    : Character.toString(Integer.parseInt(escape.group(1), 16))));
        }
        if (word.equals("true") || word.equals("false")) {
            return word.equals("true");
        }
        require(word.matches("\\d+(\\.\\d+)?"), "unsupported syntax in an action");
        return word.matches("\\d{1,9}") ? Integer.valueOf(word) : new BigDecimal(word);
    }

    private static Object field(Object value, String name) {
        Object field = value instanceof Fields fields
                ? fields.field(name)
                : value instanceof Map<?, ?> map ? map.get(name) : null;
        return Optional.ofNullable(field).orElseThrow(() -> new IllegalArgumentException(name + " is not defined"));
    }

    private Object call(String function, List<Object> arguments) {
        Object first = arguments.getFirst();
        return switch (function) {
            case "not" -> !isTrue(first);
            case "and" ->
                arguments.stream().filter(each -> !isTrue(each)).findFirst().orElse(arguments.getLast());
            case "or" ->
                arguments.stream().filter(GoTemplate::isTrue).findFirst().orElse(arguments.getLast());
            case "eq" -> rest(arguments, 1).contains(first);
            case "ne" -> !rest(arguments, 1).contains(first);
            case "printf" -> format(first.toString(), rest(arguments, 1).iterator());
            case "index" -> rest(arguments, 1).stream().reduce(first, (value, key) -> field(value, key.toString()));
            default -> {
                require(functions.containsKey(function), "the function %s is not supported".formatted(function));
                yield find(functions, function).apply(first);
            }
        };
    }

    private static String format(String format, Iterator<Object> values) {
        return VERB.matcher(format).replaceAll(verb -> {
            require(verb.group().matches("%[qsvdt]") && values.hasNext(), "unsupported format in printf");
            Object value = values.next();
            return Matcher.quoteReplacement(verb.group().equals("%q") ? quoted(value) : value.toString());
        });
    }

    private static boolean isTrue(Object value) {
        return !List.of(false, 0, "", List.of(), Map.of()).contains(value);
    }

    private static <T> T find(Map<?, T> values, String name) {
        return Optional.ofNullable(values.get(name))
                .orElseThrow(() -> new IllegalArgumentException(name + " is not defined"));
    }

    private static <T> List<T> rest(List<T> items, int start) {
        return items.subList(start, items.size());
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
