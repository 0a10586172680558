package io.kvorum.client.informer;

import io.kvorum.client.ObjectKey;
import java.util.Optional;

/** The objects that an informer caches: all of a kind, or those selected by a namespace, a field, or both. */
public record InformerScope(Optional<String> namespace, Optional<Field> field) {
    /** A field selector's one requirement. */
    public record Field(String path, String value) {}

    public static final InformerScope ALL = new InformerScope(Optional.empty(), Optional.empty());

    public static InformerScope namespace(String namespace) {
        return new InformerScope(Optional.of(namespace), Optional.empty());
    }

    public static InformerScope object(ObjectKey key) {
        return new InformerScope(Optional.of(key.namespace()), Optional.of(new Field("metadata.name", key.name())));
    }

    public static InformerScope field(String path, String value) {
        return new InformerScope(Optional.empty(), Optional.of(new Field(path, value)));
    }
}
