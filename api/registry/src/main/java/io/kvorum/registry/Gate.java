package io.kvorum.registry;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The admission hook that the API server passes to a write. Called once per write attempt. */
public interface Gate {
    Gate OPEN = new Gate() {};

    /**
     * Before the server completes the object and checks it.
     *
     * @param object the new object, which may be changed in place; null for a delete
     * @param old the object before, not to be changed; null for a create. For a delete it is in the stored version where a program
     *     elsewhere converts it
     * @throws io.kvorum.apimachinery.status.ApiException to refuse
     */
    default void change(@Nullable ObjectNode object, @Nullable ObjectNode old) {}

    /**
     * When the object is as it would be stored.
     *
     * @param object the new object, not to be changed; null for a delete
     * @param old as for {@link #change}
     * @throws io.kvorum.apimachinery.status.ApiException to refuse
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
