package io.kvorum.cel;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.types.TypeType;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;

/** Implements {@code format()} and the text of numbers and times, with the output that Kubernetes has. Stateless. */
final class StringFormat {
    /** A clause: the optional precision and the verb. */
    static final Pattern CLAUSE = Pattern.compile("%(?:\\.(\\d{1,3}))?(.?)", Pattern.DOTALL);

    private static final int DEFAULT_PRECISION = 6;
    private static final String SUPERSCRIPTS = "⁰¹²³⁴⁵⁶⁷⁸⁹";

    private StringFormat() {}

    static String format(String format, Collection<?> arguments) {
        Iterator<?> remaining = arguments.iterator();
        StringBuilder text = new StringBuilder();
        Matcher clause = CLAUSE.matcher(format);
        int end = 0;
        while (clause.find()) {
            StringFunctions.append(text, format.substring(end, clause.start()));
            end = clause.end();
            if (clause.group().equals("%%")) {
                text.append('%');
            } else if (remaining.hasNext()) {
                int precision = clause.group(1) == null ? DEFAULT_PRECISION : Integer.parseInt(clause.group(1));
                StringFunctions.append(text, clause(clause.group(2), precision, remaining.next()));
            } else {
                throw Functions.failed("index %d out of range".formatted(arguments.size()));
            }
        }
        return text.append(format, end, format.length()).toString();
    }

    private static String clause(String verb, int precision, Object value) {
        return switch (verb) {
            case "s" -> text(value);
            case "d" -> integer(value, 10);
            case "o" -> integer(value, 8);
            case "b" -> value instanceof Boolean flag ? (flag ? "1" : "0") : integer(value, 2);
            case "x" -> hex(value);
            case "X" -> hex(value).toUpperCase(Locale.ROOT);
            case "f" -> fixedPoint(fraction(value), precision, ",");
            case "e" -> scientific(fraction(value));
            default -> throw Functions.failed("unrecognized formatting clause \"%s\"".formatted(verb));
        };
    }

    private static String text(Object value) {
        return switch (value) {
            case Double number -> number(number);
            case Duration span -> duration(span);
            case Instant time -> timestamp(time);
            case CelByteString bytes -> bytes.toStringUtf8();
            case NullValue _ -> "null";
            case TypeType type -> type.type().name();
            case Collection<?> list ->
                "["
                        + StringFunctions.join(
                                list.stream().map(StringFormat::literal).toList(), ", ") + "]";
            case Map<?, ?> map -> "{" + StringFunctions.join(entries(map), ", ") + "}";
            default -> value.toString();
        };
    }

    private static List<String> entries(Map<?, ?> map) {
        return map.entrySet().stream()
                .sorted(Comparator.comparing(each -> literal(each.getKey())))
                .map(each -> literal(each.getKey()) + ":" + literal(each.getValue()))
                .toList();
    }

    /** The form of a value inside a list or map. */
    private static String literal(Object value) {
        return switch (value) {
            case String text -> JsonNodeFactory.instance.stringNode(text).toString();
            case Double number -> fixedPoint(number, DEFAULT_PRECISION, "");
            case CelByteString _ -> "b" + literal(text(value));
            case Duration _ -> "duration(\"" + text(value) + "\")";
            case Instant _ -> "timestamp(\"" + text(value) + "\")";
            default -> text(value);
        };
    }

    private static String integer(Object value, int radix) {
        return switch (value) {
            case Long number -> Long.toString(number, radix);
            case UnsignedLong number -> number.toString(radix);
            default -> throw Functions.failed("error during formatting: the clause can only be used on integers");
        };
    }

    private static String hex(Object value) {
        return switch (value) {
            case String text -> HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
            case CelByteString bytes -> HexFormat.of().formatHex(bytes.toByteArray());
            default -> integer(value, 16);
        };
    }

    private static double fraction(Object value) {
        if (value instanceof Double number) {
            return number;
        }
        throw Functions.failed("error during formatting: the clause can only be used on doubles");
    }

    private static String fixedPoint(double number, int precision, String flags) {
        return Double.isFinite(number)
                ? String.format(
                        Locale.US,
                        "%" + flags + "." + precision + "f",
                        new BigDecimal(number).setScale(precision, RoundingMode.HALF_EVEN))
                : number(number);
    }

    /** Formats a number in scientific notation, such as 1.234500×10⁰³. Kubernetes ignores the precision for this format. */
    private static String scientific(double number) {
        if (!Double.isFinite(number)) {
            return number(number);
        }
        String[] parts = String.format(Locale.ROOT, "%e", number).split("e", 2);
        StringBuilder text = new StringBuilder(parts[0]).append(parts[1].startsWith("-") ? "×10⁻" : "×10");
        parts[1].chars().skip(1).forEach(digit -> text.append(SUPERSCRIPTS.charAt(digit - '0')));
        return text.toString();
    }

    /** The shortest exact form, with an exponent below 0.0001 and from one million. */
    static String number(double number) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "NaN" : number > 0 ? "+Inf" : "-Inf";
        }
        BigDecimal exact = BigDecimal.valueOf(number).stripTrailingZeros();
        int exponent = exact.precision() - exact.scale() - 1;
        return exponent >= -4 && exponent < 6
                ? exact.toPlainString()
                : String.format(
                        Locale.ROOT,
                        "%se%+03d",
                        exact.scaleByPowerOfTen(-exponent).toPlainString(),
                        exponent);
    }

    static String duration(Duration span) {
        BigDecimal seconds = BigDecimal.valueOf(span.toSeconds()).add(BigDecimal.valueOf(span.toNanosPart(), 9));
        return seconds.stripTrailingZeros().toPlainString() + "s";
    }

    static String timestamp(Instant time) {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
    }
}
