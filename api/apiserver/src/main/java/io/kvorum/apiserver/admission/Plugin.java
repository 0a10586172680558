package io.kvorum.apiserver.admission;

import java.util.List;

/**
 * An admission plugin: mutating, validating or both. It can add warnings and audit annotations through {@link
 * AdmissionRequest#context()}. Thread-safe.
 */
public interface Plugin {
    /** May change the request's object in place; refuses here what must be refused before the object's own mistakes are told. */
    default void change(AdmissionRequest request) {}

    /** Sees the object as it would be stored, and leaves it alone. */
    default void check(AdmissionRequest request) {}

    /** What the caller should know though the plugin lets the request pass; only asked of new objects, and when somebody hears it. */
    default List<String> warnings(AdmissionRequest request) {
        return List.of();
    }
}
