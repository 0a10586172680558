package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.tree.Tree;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Converts YAML scalars to JSON as Kubernetes does, by the rules of YAML 1.1: {@code 0644} is octal, {@code 1_000} is a number and
 * {@code yes} is true. Stateless.
 */
final class YamlScalars {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** The maximum length of a number, because parsing time grows with the square of the length. */
    private static final int MAX_NUMBER_CHARS = 1000;

    private static final Set<String> NULL = Set.of("", "~", "null", "Null", "NULL");
    private static final Set<String> TRUE =
            Set.of("y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE");
    private static final Set<String> FALSE =
            Set.of("n", "N", "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE");
    private static final Pattern INTEGER =
            Pattern.compile("([-+]?)(?:0[xX]([0-9a-fA-F]+)|0[oO]?([0-7]+)|0[bB]([01]+)|(0|[1-9][0-9]*))");
    /** The radix of each group of {@link #INTEGER} after the sign. */
    private static final int[] RADIXES = {16, 8, 2, 10};

    private static final Pattern FLOAT = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");
    private static final Pattern NOT_FINITE = Pattern.compile("[-+]?\\.(inf|Inf|INF)|\\.(nan|NaN|NAN)");

    private YamlScalars() {}

    /** @throws Document.Unreadable if JSON cannot represent the value */
    static JsonNode value(ScalarNode scalar) {
        String text = scalar.getValue();
        Tag tag = scalar.getTag();
        if (scalar.isResolved()) {
            return scalar.isPlain() ? plain(text) : NODES.stringNode(text);
        }
        if (tag.equals(Tag.BINARY)) {
            return NODES.stringNode(binary(text));
        }
        boolean isTyped = tag.equals(Tag.NULL) || tag.equals(Tag.BOOL) || tag.equals(Tag.INT) || tag.equals(Tag.FLOAT);
        JsonNode value = isTyped ? plain(text) : NODES.stringNode(text);
        if (isTyped && value.isString()) {
            throw unreadable("cannot decode a string as " + tag);
        }
        return value;
    }

    /** Returns the scalar as typed, unless it is null. */
    static JsonNode text(ScalarNode scalar) {
        return scalar.getTag().equals(Tag.NULL) ? NODES.nullNode() : NODES.stringNode(scalar.getValue());
    }

    /** A key is resolved like a value and then written as text, so {@code on} becomes {@code true}. */
    static String key(ScalarNode scalar) {
        JsonNode key = value(scalar);
        if (key.isNull()) {
            throw unreadable("unsupported map key: null");
        }
        return key.asString();
    }

    private static JsonNode plain(String text) {
        if (NULL.contains(text)) {
            return NODES.nullNode();
        }
        if (TRUE.contains(text) || FALSE.contains(text)) {
            return NODES.booleanNode(TRUE.contains(text));
        }
        if ("+-.0123456789".indexOf(text.charAt(0)) < 0 || text.length() > MAX_NUMBER_CHARS) {
            return NODES.stringNode(text);
        }
        if (NOT_FINITE.matcher(text).matches()) {
            throw unreadable("unsupported value: " + text);
        }
        String digits = text.replace("_", "");
        return integer(digits).or(() -> fraction(digits)).orElseGet(() -> NODES.stringNode(text));
    }

    private static Optional<JsonNode> integer(String text) {
        Matcher match = INTEGER.matcher(text);
        if (!match.matches()) {
            return Optional.empty();
        }
        int form = 0;
        while (match.group(form + 2) == null) {
            form++;
        }
        BigInteger number = new BigInteger(match.group(1) + match.group(form + 2), RADIXES[form]);
        if (number.bitLength() < Long.SIZE) {
            return Optional.of(Tree.whole(number.longValue()));
        }
        boolean isUnsigned64 = number.signum() > 0 && number.bitLength() == Long.SIZE;
        return isUnsigned64 ? Optional.of(NODES.numberNode(number)) : Optional.empty();
    }

    private static Optional<JsonNode> fraction(String text) {
        return Optional.of(text)
                .filter(FLOAT.asMatchPredicate())
                .map(Double::parseDouble)
                .filter(Double::isFinite)
                .map(ScalarForm::number);
    }

    private static String binary(String text) {
        try {
            return new String(Base64.getDecoder().decode(text.replace("\n", "")), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw unreadable("!!binary value contains invalid base64 data");
        }
    }

    private static Document.Unreadable unreadable(String problem) {
        return new Document.Unreadable("error converting YAML to JSON: " + problem);
    }
}
