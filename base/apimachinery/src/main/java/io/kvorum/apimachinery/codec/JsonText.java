package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Bytes;
import java.util.List;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serializes objects as compact UTF-8 JSON, with kind, apiVersion and metadata first. Thread-safe. */
public final class JsonText {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final ObjectWriter PRETTY = MAPPER.writer()
            .with(new DefaultPrettyPrinter(Separators.createDefaultInstance()
                            .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                            .withObjectEmptySeparator("")
                            .withArrayEmptySeparator(""))
                    .withArrayIndenter(new DefaultIndenter("  ", "\n")));
    private static final List<String> FIRST = List.of("kind", "apiVersion", "metadata");

    private JsonText() {}

    /** Serializes an object in the form in which it is stored and sent. */
    public static byte[] bytes(ObjectNode object) {
        return MAPPER.writeValueAsBytes(ordered(object));
    }

    public static Bytes stored(ObjectNode object) {
        return Bytes.wrap(bytes(object));
    }

    /** Returns JSON with upstream's indentation, which shell scripts match. */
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
