package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.JsonSpans;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Compares {@link JsonSpans} with a parser, which its own module does not have. */
class JsonSpansTest {
    @Test
    void spansMatchAJsonParserAndTruncatedTextIsDetected() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            ObjectNode object = object(random, 3);
            byte[] json =
                    (seed % 2 == 0 ? object.toString() : object.toPrettyString()).getBytes(StandardCharsets.UTF_8);

            compare(json, 0, object, seed);
            assertThat(JsonSpans.isComplete(json)).as("seed %d", seed).isTrue();
            byte[] truncated = Arrays.copyOf(json, random.nextInt(json.length));
            assertThat(JsonSpans.isComplete(truncated)).as("seed %d", seed).isFalse();
            assertThat(JsonSpans.field(truncated, 0, "absent"))
                    .as("seed %d", seed)
                    .isEqualTo(JsonSpans.NONE);
        }
    }

    private static void compare(byte[] json, int start, JsonNode expected, int seed) {
        String text = new String(json, start, JsonSpans.end(json, start) - start, StandardCharsets.UTF_8);
        assertThat(Json.parse(text)).as("seed %d", seed).isEqualTo(expected);
        expected.properties()
                .forEach(field -> compare(json, JsonSpans.field(json, start, field.getKey()), field.getValue(), seed));
        if (expected.isArray()) {
            int at = JsonSpans.first(json, start);
            for (JsonNode item : expected) {
                compare(json, at, item, seed);
                at = JsonSpans.next(json, JsonSpans.end(json, at));
            }
            assertThat(at).as("seed %d", seed).isEqualTo(JsonSpans.NONE);
        }
    }

    private static ObjectNode object(Random random, int depth) {
        ObjectNode object = Json.object();
        random.ints(random.nextInt(4), 0, 5).forEach(name -> object.set("f".repeat(name + 1), value(random, depth)));
        return object;
    }

    private static JsonNode value(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 5)) {
            case 0 -> JsonNodeFactory.instance.numberNode(random.nextInt());
            case 1 -> JsonNodeFactory.instance.nullNode();
            case 2 -> {
                StringBuilder text = new StringBuilder();
                random.ints(random.nextInt(6), 0, 10).forEach(i -> text.append("\"\\{}[],: é".charAt(i)));
                yield JsonNodeFactory.instance.stringNode(text.toString());
            }
            case 3 -> object(random, depth - 1);
            default -> {
                ArrayNode array = Json.array();
                random.ints(random.nextInt(4)).forEach(_ -> array.add(value(random, depth - 1)));
                yield array;
            }
        };
    }
}
