package io.kvorum.kinds;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.builtin.BuiltInKinds;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Shorthand for writing objects in tests. */
public final class Samples {
    public static final Kinds KINDS = BuiltInKinds.load();
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private Samples() {}

    /** Reads JSON in which single quotes stand for double ones. */
    public static ObjectNode json(String text) {
        return (ObjectNode) JSON.readTree(text.replace('\'', '"'));
    }

    public static ResourceType type(
            String group, String version, String kind, String plural, String schema, boolean isNamespaced) {
        return new ResourceType(
                new GroupVersionResource(group, version, plural),
                kind,
                kind.toLowerCase(Locale.ROOT),
                isNamespaced,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                "/registry/" + plural + "/",
                schema,
                version,
                false);
    }
}
