package io.kvorum.kinds.custom;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * kubectl's JSONPath as printer columns use it: {@code .a}, {@code ['a.b']}, {@code [0]}, {@code [0,2]}, {@code [1:3]},
 * {@code [*]}, {@code .*}, {@code ..a} and filters such as {@code [?(@.type=="Ready")]}. Immutable.
 */
record JsonPath(List<Step> steps) {
    /** The maximum number of matches of one step. Further matches are dropped; a column shows only the first match. */
    private static final int MAX_MATCHES = 100_000;

    private static final Pattern STEP = Pattern.compile("(?<descent>\\.(?=\\.))|\\.?(?:"
            + "\\[\\?\\(\\s*@(?<left>[^=!<>()\\s]*+)\\s*(?:(?<operator>[=!<>]=|[<>])\\s*"
            + "(?<right>\"[^\"]*+\"|'[^']*+'|[^()\\s]++)\\s*)?\\)]"
            + "|\\[['\"](?<quoted>[^'\"]+)['\"]]"
            + "|\\[(?<from>-?\\d{1,9})?:(?<to>-?\\d{1,9})?(?::(?<stride>[1-9]\\d{0,8})?)?]"
            + "|\\[(?<indexes>-?\\d{1,9}(?:,\\s*-?\\d{1,9})*+)]"
            + "|(?<all>\\[\\*]|\\*)"
            + "|(?<name>(?:[^.\\[\\\\]|\\\\.)++))"); // a backslash escapes a dot

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,30}(\\.\\d{1,30})?");

    /** Maps a value to the values that it leads to. */
    sealed interface Step {
        record Field(String name) implements Step {}

        record Indexes(List<Integer> indexes) implements Step {}

        record Slice(int from, int to, int stride) implements Step {}

        record All() implements Step {}

        record Descent() implements Step {}

        /** @param operator empty when the value only has to exist */
        record Where(JsonPath left, String operator, String right) implements Step {}
    }

    /** A path with a step that is not understood matches nothing, so that its column stays empty. */
    static JsonPath parse(String text) {
        List<Step> steps = new ArrayList<>();
        Matcher matcher = STEP.matcher(text);
        int end = 0;
        while (end < text.length() && matcher.region(end, text.length()).lookingAt()) {
            steps.add(step(matcher));
            end = matcher.end();
        }
        return new JsonPath(end < text.length() ? List.of(new Step.Field("")) : List.copyOf(steps));
    }

    private static Step step(Matcher matcher) {
        if (matcher.group("descent") != null) {
            return new Step.Descent();
        }
        if (matcher.group("all") != null) {
            return new Step.All();
        }
        if (matcher.group("left") != null) {
            return new Step.Where(
                    parse(matcher.group("left")), group(matcher, "operator", ""), group(matcher, "right", ""));
        }
        if (matcher.group("quoted") != null) {
            return new Step.Field(matcher.group("quoted"));
        }
        if (matcher.group("name") != null) {
            return new Step.Field(matcher.group("name").replace("\\", ""));
        }
        if (matcher.group("indexes") != null) {
            return new Step.Indexes(Arrays.stream(matcher.group("indexes").split(",\\s*"))
                    .map(Integer::valueOf)
                    .toList());
        }
        return new Step.Slice(
                Integer.parseInt(group(matcher, "from", "0")),
                Integer.parseInt(group(matcher, "to", "999999999")),
                Integer.parseInt(group(matcher, "stride", "1")));
    }

    private static String group(Matcher matcher, String name, String absent) {
        return matcher.group(name) == null ? absent : matcher.group(name);
    }

    List<JsonNode> in(JsonNode root) {
        List<JsonNode> found = List.of(root);
        for (Step step : steps) {
            found = found.stream()
                    .flatMap(node -> follow(step, node))
                    .limit(MAX_MATCHES)
                    .toList();
        }
        return found.stream().filter(node -> !node.isNull()).toList();
    }

    private static Stream<JsonNode> follow(Step step, JsonNode node) {
        return switch (step) {
            case Step.Field(String name) -> Stream.ofNullable(node.get(name));
            case Step.Indexes(List<Integer> indexes) ->
                indexes.stream().flatMap(index -> Stream.ofNullable(node.get(position(index, node))));
            case Step.Slice(int from, int to, int stride) -> {
                int end = Math.min(position(to, node), node.size());
                yield IntStream.iterate(position(from, node), i -> i >= 0 && i < end, i -> i + stride)
                        .boxed()
                        .flatMap(i -> Stream.ofNullable(node.get(i)));
            }
            case Step.All() -> node.valueStream();
            case Step.Descent() ->
                Stream.concat(Stream.of(node), node.valueStream().flatMap(child -> follow(step, child)));
            case Step.Where where -> node.valueStream().filter(item -> matches(where, item));
        };
    }

    private static int position(int index, JsonNode list) {
        return index < 0 ? list.size() + index : index;
    }

    private static boolean matches(Step.Where where, JsonNode item) {
        List<JsonNode> found = where.left().in(item);
        if (found.isEmpty() || where.operator().isEmpty()) {
            return !found.isEmpty();
        }
        return compare(found.getFirst(), where.right()).stream().anyMatch(order -> switch (where.operator()) {
            case "==" -> order == 0;
            case "!=" -> order != 0;
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            default -> order >= 0;
        });
    }

    /** Compares the value with the literal; returns empty if they have different types. */
    private static OptionalInt compare(JsonNode value, String literal) {
        if (value.isString() && literal.length() > 1 && (literal.startsWith("\"") || literal.startsWith("'"))) {
            return OptionalInt.of(value.stringValue().compareTo(literal.substring(1, literal.length() - 1)));
        }
        if (value.isNumber() && NUMBER.matcher(literal).matches()) {
            return OptionalInt.of(value.decimalValue().compareTo(new BigDecimal(literal)));
        }
        return value.isBoolean() && List.of("true", "false").contains(literal)
                ? OptionalInt.of(Boolean.compare(value.booleanValue(), Boolean.parseBoolean(literal)))
                : OptionalInt.empty();
    }
}
