package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.Scalar;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Quantity;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The canonical JSON form of plain values, such as {@code 500m} for a quantity of 0.5. */
final class ScalarForm {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final DateTimeFormatter MICROS = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'");
    private static final String SECONDS = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d";
    private static final String OFFSET = "Z|[-+]\\d\\d:\\d\\d";
    private static final Pattern TIME = Pattern.compile("(" + SECONDS + ")(?:[.,](\\d)\\d*)?(" + OFFSET + ")");
    private static final Pattern MICRO_TIME = Pattern.compile("(" + SECONDS + ")[.,](\\d{6})(" + OFFSET + ")");

    /** The layout of a canonical time, with the highest digit for each position. */
    private static final String CANONICAL_TIME = "9999-19-39T29:59:59Z";

    private ScalarForm() {}

    static JsonNode canonical(JsonNode value, Scalar type, String struct, DocumentPath at) {
        boolean fits = switch (type.form()) {
            case STRING, TIME, MICRO_TIME, DURATION -> value.isString();
            case BASE64 -> value.isString() || value.isArray();
            case BOOLEAN -> value.isBoolean();
            case INT32 -> value.isIntegralNumber() && value.canConvertToInt();
            case INT64 -> value.isIntegralNumber() && value.canConvertToLong();
            case DOUBLE -> value.isNumber();
            case QUANTITY -> value.isString() || value.isNumber();
            case INT_OR_STRING -> value.isString() || (value.isIntegralNumber() && value.canConvertToInt());
        };
        if (!fits) {
            throw TypeMismatch.of(value, struct, at, type);
        }
        return switch (type.form()) {
            case QUANTITY -> quantity(value);
            case TIME ->
                isCanonicalTime(value.stringValue())
                        ? value
                        : NODES.stringNode(time(value.stringValue(), TIME)
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString());
            case MICRO_TIME ->
                NODES.stringNode(
                        MICROS.format(time(value.stringValue(), MICRO_TIME).atOffset(ZoneOffset.UTC)));
            case BASE64 ->
                NODES.stringNode(Base64.getEncoder()
                        .encodeToString(
                                value.isArray() ? bytes(value, struct, at, type) : base64(value.stringValue())));
            case DOUBLE -> number(value.doubleValue());
            case STRING, DURATION, BOOLEAN, INT32, INT64, INT_OR_STRING -> value;
        };
    }

    /** Returns true if the value is the zero value of its Go type. A quantity and an int-or-string are structs, which are never empty. */
    static boolean isZero(JsonNode value, Form form) {
        return switch (form) {
            case STRING, BASE64 -> value.isString() && value.stringValue().isEmpty();
            case BOOLEAN -> value.isBoolean() && !value.booleanValue();
            case INT32, INT64, DOUBLE -> value.isNumber() && value.asDouble() == 0;
            case TIME -> value.stringValue("").equals("0001-01-01T00:00:00Z");
            case MICRO_TIME -> value.stringValue("").equals("0001-01-01T00:00:00.000000Z");
            case QUANTITY, INT_OR_STRING, DURATION -> false;
        };
    }

    /** Rounds a quantity away from zero to thousandths, the precision of resource lists. */
    static JsonNode roundedUpToMilli(JsonNode value) {
        String text = value.stringValue("");
        if (!text.endsWith("u") && !text.endsWith("n") && !text.contains("-") && !text.contains(".")) {
            return value;
        }
        Quantity exact = Quantity.parse(text);
        return exact.amount().scale() <= 3
                ? value
                : NODES.stringNode(
                        new Quantity(exact.amount().setScale(3, RoundingMode.UP), exact.format()).toString());
    }

    /** The zero value, which a null stands for in a list or map. */
    static JsonNode zero(FieldType type) {
        return switch (type) {
            case Scalar scalar ->
                switch (scalar.form()) {
                    case BOOLEAN -> NODES.booleanNode(false);
                    case INT32, INT64, DOUBLE, INT_OR_STRING -> NODES.numberNode(0);
                    case QUANTITY -> NODES.stringNode("0");
                    case STRING, TIME, MICRO_TIME, DURATION, BASE64 -> NODES.stringNode("");
                };
            case FieldType.Reference _, FieldType.MapOf _ -> NODES.objectNode();
            case FieldType.ListOf _ -> NODES.arrayNode();
            case FieldType.Free() -> NODES.nullNode();
        };
    }

    /** Go writes a whole float below 1e21 as an integer, with the fewest significant digits that identify it. */
    static JsonNode number(double value) {
        if (value != Math.rint(value) || Math.abs(value) >= 1e21) {
            return NODES.numberNode(value);
        }
        BigInteger whole = BigDecimal.valueOf(value).toBigInteger();
        return whole.bitLength() < Long.SIZE ? Tree.whole(whole.longValue()) : NODES.numberNode(whole);
    }

    private static JsonNode quantity(JsonNode value) {
        try {
            String text = value.isString() ? value.stringValue().strip() : value.toString();
            return NODES.stringNode(Quantity.normalize(text));
        } catch (Quantity.Malformed e) {
            throw new TypeMismatch(e.problem());
        }
    }

    /** Recognizes nearly all times that objects have, much faster than parsing does. */
    private static boolean isCanonicalTime(String text) {
        if (text.length() != CANONICAL_TIME.length()) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char highest = CANONICAL_TIME.charAt(i);
            char found = text.charAt(i);
            if (Character.isDigit(highest) ? found < '0' || found > highest : found != highest) {
                return false;
            }
        }
        int month = Integer.parseInt(text, 5, 7, 10);
        int day = Integer.parseInt(text, 8, 10, 10);
        return month >= 1
                && month <= 12
                && day >= 1
                && day <= Month.of(month).minLength()
                && Integer.parseInt(text, 11, 13, 10) < 24;
    }

    /** @param layout has groups for the time in seconds, the fraction and the offset */
    private static Instant time(String text, Pattern layout) {
        Matcher parts = layout.matcher(text);
        if (!parts.matches()) {
            throw malformedTime(text, layout);
        }
        try {
            String fraction = parts.group(2) == null ? "" : "." + parts.group(2);
            return OffsetDateTime.parse(parts.group(1) + fraction + parts.group(3))
                    .toInstant();
        } catch (DateTimeParseException e) {
            throw malformedTime(text, layout);
        }
    }

    private static TypeMismatch malformedTime(String text, Pattern layout) {
        return new TypeMismatch("parsing time \"%s\" as \"2006-01-02T15:04:05%sZ07:00\": cannot parse \"%s\""
                .formatted(text, layout.equals(MICRO_TIME) ? ".000000" : "", text));
    }

    private static byte[] base64(String text) {
        String joined = text.replace("\n", "").replace("\r", "");
        if (joined.length() % 4 != 0) {
            throw new TypeMismatch("illegal base64 data at input byte " + joined.length() / 4 * 4);
        }
        try {
            return Base64.getDecoder().decode(joined);
        } catch (IllegalArgumentException e) {
            throw new TypeMismatch("illegal base64 data: " + e.getMessage());
        }
    }

    /** Go also accepts bytes as a list of numbers. */
    private static byte[] bytes(JsonNode numbers, String struct, DocumentPath at, Scalar type) {
        byte[] bytes = new byte[numbers.size()];
        for (int i = 0; i < bytes.length; i++) {
            JsonNode number = numbers.get(i);
            if (!number.isInt() || number.intValue() >>> Byte.SIZE != 0) {
                throw TypeMismatch.of(number, struct, at, type);
            }
            bytes[i] = (byte) number.intValue();
        }
        return bytes;
    }
}
