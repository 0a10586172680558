package io.kvorum.apimachinery.tree;

import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes numbers without a fraction as integers: some clients hold all numbers as doubles and send {@code 1.0}. */
public final class WholeNumbers {
    /** Above this value, a double cannot represent every integer. */
    private static final double LARGEST = 1L << 53;

    private WholeNumbers() {}

    /** Converts floating-point numbers without a fraction to integers. Objects and arrays are modified in place. */
    public static JsonNode in(JsonNode node) {
        switch (node) {
            case ObjectNode object -> {
                for (Map.Entry<String, JsonNode> entry : object.properties()) {
                    entry.setValue(in(entry.getValue()));
                }
            }
            case ArrayNode array -> {
                for (int i = 0; i < array.size(); i++) {
                    array.set(i, in(array.get(i)));
                }
            }
            default -> {
                return isWhole(node) ? Tree.whole((long) node.doubleValue()) : node;
            }
        }
        return node;
    }

    private static boolean isWhole(JsonNode node) {
        if (!node.isFloatingPointNumber()) {
            return false;
        }
        double value = node.doubleValue();
        return value == Math.rint(value) && Math.abs(value) <= LARGEST;
    }
}
