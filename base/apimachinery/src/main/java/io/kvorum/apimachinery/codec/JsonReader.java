package io.kvorum.apimachinery.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Parses JSON into a tree and records all duplicate fields instead of failing at the first. Thread-safe. */
final class JsonReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JsonFactory factory;

    private final int maxValues;

    private static final class Progress {
        private final List<String> duplicates = new ArrayList<>();
        private int values;
    }

    JsonReader(Limits limits) {
        this.maxValues = limits.maxValues();
        this.factory = JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(limits.maxDepth())
                        .maxStringLength(limits.maxBytes())
                        .build())
                .build();
    }

    /** @throws Document.Unreadable if the input is not JSON, is nested too deeply or has trailing data */
    Document read(byte[] json) {
        try {
            return parse(json);
        } catch (Document.Unreadable e) {
            // Go replaces invalid UTF-8 with U+FFFD.
            byte[] repaired = new String(json, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
            if (Arrays.equals(repaired, json)) {
                throw e;
            }
            return parse(repaired);
        }
    }

    private Document parse(byte[] json) {
        Progress progress = new Progress();
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), json)) {
            if (parser.nextToken() == null) {
                throw new Document.Unreadable("unexpected end of JSON input");
            }
            JsonNode root = value(parser, DocumentPath.ROOT, progress);
            if (parser.nextToken() != null) {
                throw new Document.Unreadable("invalid character after top-level value");
            }
            return new Document(root, progress.duplicates);
        } catch (JacksonException e) {
            throw new Document.Unreadable(e.getOriginalMessage());
        }
    }

    private JsonNode value(JsonParser parser, DocumentPath at, Progress progress) {
        if (++progress.values > maxValues) {
            throw new Document.Unreadable("the document has more than " + maxValues + " values");
        }
        JsonToken token = parser.currentToken();
        return switch (token) {
            case START_OBJECT -> object(parser, at, progress);
            case START_ARRAY -> array(parser, at, progress);
            case VALUE_STRING -> NODES.stringNode(wellFormed(parser.getString()));
            case VALUE_NUMBER_INT -> wholeNumber(parser);
            case VALUE_NUMBER_FLOAT -> fraction(parser);
            case VALUE_TRUE -> NODES.booleanNode(true);
            case VALUE_FALSE -> NODES.booleanNode(false);
            case VALUE_NULL -> NODES.nullNode();
            case NOT_AVAILABLE, END_OBJECT, END_ARRAY, PROPERTY_NAME, VALUE_EMBEDDED_OBJECT ->
                throw new Document.Unreadable("unexpected " + token);
        };
    }

    /** Replaces unpaired surrogates with U+FFFD, as Go does. */
    private static String wellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                StringBuilder repaired = new StringBuilder(text.length());
                text.codePoints()
                        .map(point -> Character.getType(point) == Character.SURROGATE ? 0xFFFD : point)
                        .forEach(repaired::appendCodePoint);
                return repaired.toString();
            }
        }
        return text;
    }

    /** Parses a floating-point number. A number out of range would become infinity, which JSON cannot represent. */
    private static JsonNode fraction(JsonParser parser) {
        double value = parser.getDoubleValue();
        if (Double.isInfinite(value)) {
            throw new Document.Unreadable(
                    "json: cannot unmarshal number %s into Go value of type float64".formatted(parser.getString()));
        }
        return NODES.numberNode(value);
    }

    private static JsonNode wholeNumber(JsonParser parser) {
        return switch (parser.getNumberType()) {
            case INT -> NODES.numberNode(parser.getIntValue());
            case LONG -> NODES.numberNode(parser.getLongValue());
            case BIG_INTEGER -> NODES.numberNode(parser.getBigIntegerValue());
            case FLOAT, DOUBLE, BIG_DECIMAL -> NODES.numberNode(parser.getDoubleValue());
        };
    }

    private ObjectNode object(JsonParser parser, DocumentPath at, Progress progress) {
        ObjectNode object = NODES.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            DocumentPath here = at.field(name);
            parser.nextToken();
            if (object.has(name) && progress.duplicates.size() < Limits.MAX_REPORTED_FIELDS) {
                progress.duplicates.add(here.indexed());
            }
            object.set(name, value(parser, here, progress));
        }
        return object;
    }

    private ArrayNode array(JsonParser parser, DocumentPath at, Progress progress) {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(value(parser, at.index(array.size()), progress));
        }
        return array;
    }
}
