package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.INTEGER;
import static io.kvorum.cel.KubernetesFunctions.TEXT;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import io.kvorum.model.Quantity;
import java.math.BigDecimal;

/** The CEL library for quantities, such as {@code 100m} and {@code 1Gi}. Stateless. */
final class QuantityFunctions {
    static final Parameter<Quantity> QUANTITY =
            new Parameter<>(OpaqueType.create("kubernetes.Quantity"), Quantity.class);

    private QuantityFunctions() {}

    static void addTo(Functions functions) {
        functions
                .global("quantity", QUANTITY.cel(), TEXT, QuantityFunctions::read)
                .global("isQuantity", SimpleType.BOOL, TEXT, QuantityFunctions::isQuantity)
                .member("sign", SimpleType.INT, QUANTITY, each ->
                        (long) each.amount().signum())
                .global("sign", SimpleType.INT, QUANTITY, each ->
                        (long) each.amount().signum())
                .member("isGreaterThan", SimpleType.BOOL, QUANTITY, QUANTITY, (one, other) -> one.compareTo(other) > 0)
                .member("isLessThan", SimpleType.BOOL, QUANTITY, QUANTITY, (one, other) -> one.compareTo(other) < 0)
                .member("compareTo", SimpleType.INT, QUANTITY, QUANTITY, (one, other) ->
                        (long) Integer.signum(one.compareTo(other)))
                .member(
                        "asApproximateFloat",
                        SimpleType.DOUBLE,
                        QUANTITY,
                        each -> each.amount().doubleValue())
                .member("isInteger", SimpleType.BOOL, QUANTITY, QuantityFunctions::isInteger)
                .member("asInteger", SimpleType.INT, QUANTITY, QuantityFunctions::integer)
                .member("add", QUANTITY.cel(), QUANTITY, QUANTITY, Quantity::plus)
                .member("add", QUANTITY.cel(), QUANTITY, INTEGER, (each, units) -> each.plus(Quantity.of(units)))
                .member("sub", QUANTITY.cel(), QUANTITY, QUANTITY, Quantity::minus)
                .member("sub", QUANTITY.cel(), QUANTITY, INTEGER, (each, units) -> each.minus(Quantity.of(units)));
    }

    static Quantity read(String text) {
        try {
            return Quantity.parse(text);
        } catch (Quantity.Malformed e) {
            throw Functions.failed(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isQuantity(String text) {
        try {
            Quantity.parse(text);
            return true;
        } catch (Quantity.Malformed e) {
            return false;
        }
    }

    private static boolean isInteger(Quantity quantity) {
        BigDecimal amount = quantity.amount().stripTrailingZeros();
        return amount.scale() <= 0 && amount.toBigInteger().bitLength() < Long.SIZE;
    }

    private static long integer(Quantity quantity) {
        if (!isInteger(quantity)) {
            throw Functions.failed("cannot convert value to integer");
        }
        return quantity.amount().longValueExact();
    }
}
