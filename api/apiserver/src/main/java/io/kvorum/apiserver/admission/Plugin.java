package io.kvorum.apiserver.admission;

import java.util.List;

/**
 * One link of the chain; any thread. A plugin changes objects, checks them, or both; beside that it may warn the caller and leave
 * notes by {@link AdmissionRequest#context()}.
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
