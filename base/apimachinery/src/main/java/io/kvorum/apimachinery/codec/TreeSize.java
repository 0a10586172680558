package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.status.ApiException;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Measures JSON trees against {@link Limits}, adding up over all trees that it is given. Not thread-safe. */
public final class TreeSize {
    private final Limits limits;
    private long values;
    private long chars;

    public TreeSize(Limits limits) {
        this.limits = limits;
    }

    /** @throws ApiException 413 as soon as a limit is exceeded, so that the work is bounded too */
    public TreeSize add(JsonNode tree) {
        add(tree, 0);
        return this;
    }

    private void add(JsonNode node, int depth) {
        if (depth > limits.maxDepth() || ++values > limits.maxValues() || chars > limits.maxBytes()) {
            throw ApiException.tooLarge(
                    "Request entity too large: the object expands to more than %d bytes, %d values or %d levels"
                            .formatted(limits.maxBytes(), limits.maxValues(), limits.maxDepth()));
        }
        if (node.isObject()) {
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                chars += field.getKey().length();
                add(field.getValue(), depth + 1);
            }
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                add(node.get(i), depth + 1);
            }
        } else if (node.isString()) {
            chars += node.stringValue().length();
        }
    }

    public long values() {
        return values;
    }

    /** Returns the total length of keys and strings. */
    public long chars() {
        return chars;
    }
}
