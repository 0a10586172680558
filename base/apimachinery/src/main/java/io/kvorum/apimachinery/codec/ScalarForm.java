package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.Scalar;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Quantity;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The canonical JSON form of plain values, such as {@code 500m} for a quantity of 0.5. */
final class ScalarForm {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final DateTimeFormatter MICROS = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'");

    private ScalarForm() {}

    static JsonNode canonical(JsonNode value, Scalar type, String struct, Step at) {
        boolean fits = switch (type.form()) {
            case STRING, TIME, MICRO_TIME, DURATION, BASE64 -> value.isString();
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
                NODES.stringNode(time(value.stringValue())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString());
            case MICRO_TIME ->
                NODES.stringNode(MICROS.format(time(value.stringValue()).atOffset(ZoneOffset.UTC)));
            case BASE64 -> base64(value);
            case DOUBLE -> value.isIntegralNumber() ? value : number(value.doubleValue());
            case STRING, DURATION, BOOLEAN, INT32, INT64, INT_OR_STRING -> value;
        };
    }

    /** Whether the value is the zero value of its Go type. A quantity and an int-or-string are structs, which are never empty. */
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

    /** Rounds a canonical quantity away from zero to thousandths, the precision of resource lists. */
    static JsonNode roundedUpToMilli(JsonNode value) {
        String text = value.stringValue("");
        if (!text.endsWith("u") && !text.endsWith("n") && !text.contains("e-")) {
            return value;
        }
        Quantity exact = Quantity.parse(text);
        return NODES.stringNode(new Quantity(exact.amount().setScale(3, RoundingMode.UP), exact.format()).toString());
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

    /** Go writes a whole float without a fraction. */
    static JsonNode number(double value) {
        return value == Math.rint(value) && Math.abs(value) < 0x1p63
                ? Tree.whole((long) value)
                : NODES.numberNode(value);
    }

    private static JsonNode quantity(JsonNode value) {
        try {
            String text = value.isString() ? value.stringValue().strip() : value.toString();
            return NODES.stringNode(Quantity.parse(text).toString());
        } catch (Quantity.Malformed e) {
            throw new TypeMismatch(e.problem());
        }
    }

    private static Instant time(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw new TypeMismatch("parsing time \"%s\" as \"2006-01-02T15:04:05Z07:00\": cannot parse \"%s\""
                    .formatted(text, text.substring(Math.min(e.getErrorIndex(), text.length()))));
        }
    }

    private static JsonNode base64(JsonNode value) {
        try {
            Base64.getDecoder().decode(value.stringValue().replace("\n", "").replace("\r", ""));
            return value;
        } catch (IllegalArgumentException e) {
            throw new TypeMismatch("illegal base64 data: " + e.getMessage());
        }
    }
}
