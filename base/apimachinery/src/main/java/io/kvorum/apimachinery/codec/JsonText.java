package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Bytes;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serializes objects as compact UTF-8 JSON, with kind, apiVersion and metadata first. Thread-safe. */
public final class JsonText {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final ObjectWriter PRETTY = MAPPER.writer().with(SerializationFeature.INDENT_OUTPUT);
    private static final List<String> FIRST = List.of("kind", "apiVersion", "metadata");

    private JsonText() {}

    /** Serializes an object in the form in which it is stored and sent. */
    public static byte[] bytes(ObjectNode object) {
        return MAPPER.writeValueAsBytes(ordered(object));
    }

    public static Bytes stored(ObjectNode object) {
        return Bytes.wrap(bytes(object));
    }

    /** Returns indented JSON. */
    public static byte[] pretty(ObjectNode object) {
        return PRETTY.writeValueAsBytes(ordered(object));
    }

    /** Puts apiVersion, kind and metadata first, so that a scan for labels can stop early. */
    private static ObjectNode ordered(ObjectNode object) {
        ObjectNode ordered = Tree.object();
        for (String field : FIRST) {
            JsonNode value = object.get(field);
            if (value != null) {
                ordered.set(field, value);
            }
        }
        object.properties().forEach(entry -> {
            if (!FIRST.contains(entry.getKey())) {
                ordered.set(entry.getKey(), entry.getValue());
            }
        });
        return ordered;
    }
}
