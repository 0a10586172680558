package io.kvorum.apimachinery.codec;

import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * A request body decoded as an object of its type.
 *
 * @param warnings for the {@code Warning} headers of the response, such as {@code unknown field "spec.foo"}
 */
public record Decoded(ObjectNode object, List<String> warnings) {
    public Decoded {
        warnings = List.copyOf(warnings);
    }
}
