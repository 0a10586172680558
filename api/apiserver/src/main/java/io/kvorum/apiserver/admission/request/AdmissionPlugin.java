package io.kvorum.apiserver.admission.request;

import java.util.List;

/**
 * An admission plugin: mutating, validating or both. It can add warnings and audit annotations through {@link
 * AdmissionRequest#context()}. Thread-safe.
 */
public interface AdmissionPlugin {
    /** Returns the name in metrics, which is upstream's if upstream has this plugin. */
    default String name() {
        return getClass().getSimpleName();
    }

    /** Returns true if the plugin's time is spent in other servers. */
    default boolean callsWebhooks() {
        return false;
    }

    /** May mutate the request's object in place. Rejections here take precedence over validation errors. */
    default void change(AdmissionRequest request) {}

    /** Validates the object as it would be stored. Must not modify it. */
    default void check(AdmissionRequest request) {}

    /** Returns warnings for an admitted request. Called only for new objects, and only if the client reads warnings. */
    default List<String> warnings(AdmissionRequest request) {
        return List.of();
    }
}
