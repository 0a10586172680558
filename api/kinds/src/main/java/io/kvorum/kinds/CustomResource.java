package io.kvorum.kinds;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.type.ResourceType;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One version of a kind that enters and leaves while the server runs, with the same parts as a built-in one.
 *
 * @param schemas by name, asked for whenever one is needed; all that the type names and no other kind has. The type's own name is that
 *     of the whole object, those of its parts follow it with a dot, and {@code List} stands behind that of its list
 * @param revision changes whenever the schemas do
 */
public record CustomResource(
        ResourceType type, Supplier<Map<String, ObjectSchema>> schemas, Kind kind, String revision) {
    public CustomResource(ResourceType type, Map<String, ObjectSchema> schemas, Kind kind) {
        this(type, () -> schemas, kind, "");
    }
}
