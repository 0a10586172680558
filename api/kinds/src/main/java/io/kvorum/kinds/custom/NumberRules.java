package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.math.BigDecimal;
import tools.jackson.databind.JsonNode;

/** Validates a number against {@code minimum}, {@code maximum} and {@code multipleOf}. Stateless. */
final class NumberRules {
    /** The relative error with which a quotient still counts as an integer. */
    private static final double TOLERANCE = 1e-9;

    private NumberRules() {}

    static boolean isInteger(JsonNode value) {
        return value.isIntegralNumber() && value.canConvertToLong();
    }

    static void check(JsonNode schema, Field field, ValidationPath unattributed) {
        JsonNode value = field.value();
        if (Tree.text(schema, "type").equals("integer")
                && !isInteger(value)
                && !SchemaDefaults.isWhole(value.doubleValue())) {
            field.problems()
                    .invalid(
                            unattributed,
                            "",
                            "Checked value must be of type integer (default format) in "
                                    + field.place().path());
        }
        bound(field, schema.path("minimum"), Tree.flag(schema, "exclusiveMinimum"), 1);
        bound(field, schema.path("maximum"), Tree.flag(schema, "exclusiveMaximum"), -1);
        if (schema.path("multipleOf").isNumber()) {
            multiple(field, schema.path("multipleOf"));
        }
    }

    /** @param side 1 if the value must be above the bound, -1 if below */
    private static void bound(Field field, JsonNode bound, boolean isExclusive, int side) {
        if (!bound.isNumber()) {
            return;
        }
        int order = side * Integer.signum(field.value().decimalValue().compareTo(operand(bound, field.value())));
        if (order < 0 || (order == 0 && isExclusive)) {
            ValueRules.invalid(
                    field,
                    "should be %s than %s%s"
                            .formatted(side > 0 ? "greater" : "less", isExclusive ? "" : "or equal to ", bound));
        }
    }

    /**
     * Returns the schema's number in the form in which it is compared with the value. Upstream compares an integer value with the
     * integer part of the schema's number.
     */
    private static BigDecimal operand(JsonNode number, JsonNode value) {
        return isInteger(value) ? BigDecimal.valueOf((long) number.doubleValue()) : number.decimalValue();
    }

    private static void multiple(Field field, JsonNode declared) {
        JsonNode value = field.value();
        BigDecimal factor = operand(declared, value);
        if (factor.signum() <= 0) {
            field.invalid("factor MultipleOf declared for %s must be positive: %s"
                    .formatted(field.place().path(), factor));
        } else if (isInteger(value)
                ? value.longValue() % factor.longValue() != 0
                : !isNearlyWhole(value.doubleValue() / factor.doubleValue())) {
            ValueRules.invalid(field, "should be a multiple of " + declared);
        }
    }

    private static boolean isNearlyWhole(double quotient) {
        double whole = Math.rint(quotient);
        return SchemaDefaults.isWhole(whole) && Math.abs(quotient - whole) <= TOLERANCE * Math.abs(quotient);
    }
}
