package io.kvorum.kinds;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.type.ResourceType;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One version of a kind that is added and removed at run time. It has the same parts as a built-in kind.
 *
 * @param schemas the schemas that only this kind uses, by name; called whenever one is needed. The object's schema has the type's name,
 *     nested schemas append a dot and their own name, and the list's schema appends {@code List}
 * @param revision changes whenever the schemas do
 */
public record CustomResource(
        ResourceType type, Supplier<Map<String, ObjectSchema>> schemas, Kind kind, String revision) {
    public CustomResource(ResourceType type, Map<String, ObjectSchema> schemas, Kind kind) {
        this(type, () -> schemas, kind, "");
    }
}
