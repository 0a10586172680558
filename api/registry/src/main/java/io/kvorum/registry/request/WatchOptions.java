package io.kvorum.registry.request;

import io.kvorum.apimachinery.selector.Selection;

/**
 * Options of a watch.
 *
 * @param namespace empty for all
 * @param resourceVersion empty or 0 to start with the existing objects; otherwise the revision after which to start
 */
public record WatchOptions(String namespace, Selection selection, String resourceVersion, InitialEvents initialEvents) {
    /** The value of {@code sendInitialEvents}. */
    public enum InitialEvents {
        /** Sends initial events only if the resourceVersion is empty or 0. */
        AS_THE_VERSION_SAYS,
        ALWAYS,
        NEVER
    }
}
