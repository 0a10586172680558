package io.kvorum.registry.request;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The admission hook that the API server passes to a write. Called once per write attempt. */
public interface WriteAdmission {
    WriteAdmission OPEN = new WriteAdmission() {};

    /**
     * Mutating admission, before the server completes and validates the object.
     *
     * @param object the new object, which may be changed in place; null for a delete
     * @param old the previous object, read-only; null for a create. For a delete it is in the storage version if a webhook converts it
     * @throws io.kvorum.apimachinery.status.ApiException to reject the request
     */
    default void change(@Nullable ObjectNode object, @Nullable ObjectNode old) {}

    /**
     * Validating admission, on the object as it would be stored.
     *
     * @param object the new object, read-only; null for a delete
     * @param old as for {@link #change}
     * @throws io.kvorum.apimachinery.status.ApiException to reject the request
     */
    default void check(@Nullable ObjectNode object, @Nullable ObjectNode old) {}

    /**
     * Right before a create or update is written.
     *
     * @param oldBytes of the stored value; 0 for a create
     * @throws io.kvorum.apimachinery.status.ApiException to reject the write
     */
    default void checkSize(int bytes, int oldBytes) {}

    /** Passes a warning to the client. */
    default void warn(String text) {}
}
