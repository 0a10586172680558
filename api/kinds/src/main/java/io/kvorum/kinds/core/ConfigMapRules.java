package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates ConfigMaps, and the keys, size and immutability that Secrets share with them. */
public final class ConfigMapRules implements KindRules {
    public static final int MAX_BYTES = 1 << 20;
    private static final String WHEN_SET = "field is immutable when `immutable` is set";

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        long bytes = 0;
        JsonNode binary = Tree.at(object, "binaryData");
        for (var entry : Tree.textMap(object, "data").entrySet()) {
            key(ValidationPath.of("data"), entry.getKey(), problems);
            if (binary.has(entry.getKey())) {
                problems.invalid(
                        ValidationPath.of("data").key(entry.getKey()),
                        entry.getKey(),
                        "duplicate of key present in binaryData");
            }
            bytes += entry.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        for (var entry : Tree.textMap(binary).entrySet()) {
            key(ValidationPath.of("binaryData"), entry.getKey(), problems);
            bytes += decodedLength(entry.getValue());
        }
        size(bytes, problems, "[]");
    }

    public static void key(ValidationPath data, String key, ValidationErrors problems) {
        problems.invalid(data.key(key), key, Names.configKey(key));
    }

    public static void size(long bytes, ValidationErrors problems, String field) {
        if (bytes > MAX_BYTES) {
            problems.tooLong(new ValidationPath(field), MAX_BYTES);
        }
    }

    /** Returns the number of bytes that a base64 string encodes. */
    public static long decodedLength(String base64) {
        long padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
        return base64.length() / 4 * 3L - padding;
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        immutable(object, before, List.of("data", "binaryData"), problems);
    }

    public static void immutable(ObjectNode object, ObjectNode before, List<String> fields, ValidationErrors problems) {
        if (!Tree.flag(before, "immutable")) {
            return;
        }
        if (!Tree.flag(object, "immutable")) {
            problems.forbidden(ValidationPath.of("immutable"), WHEN_SET);
        }
        for (String field : fields) {
            if (!Tree.at(object, field).equals(Tree.at(before, field))) {
                problems.forbidden(ValidationPath.of(field), WHEN_SET);
            }
        }
    }
}
