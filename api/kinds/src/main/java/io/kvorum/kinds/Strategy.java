package io.kvorum.kinds;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The kind-specific steps of creating, updating and deleting an object. Stateless. */
public interface Strategy {
    /** Sets the server-managed fields on create. The metadata is complete, and the client's status has been removed. */
    default void prepareCreate(ObjectNode object) {}

    /** Restores the fields that clients may not change. The status and metadata are already restored. */
    default void prepareUpdate(ObjectNode next, ObjectNode old) {}

    /** Drops fields after the generation has been set, so that an update that contains these fields still counts as a change. */
    default void finishUpdate(ObjectNode next, ObjectNode old) {}

    /** Restores the fields that a status update may not change. */
    default void prepareStatus(ObjectNode next, ObjectNode old) {}

    /** Sets the timestamps that the server maintains in a status, on a write to a status or approval subresource. */
    default void stampStatus(ObjectNode next, ObjectNode old, Instant now) {}

    /** Returns the grace period of a deletion; 0 deletes immediately. */
    default long graceSeconds(ObjectNode object, @Nullable Long asked) {
        return 0;
    }

    /** Updates an object whose graceful deletion starts. */
    default void markDeleted(ObjectNode object, Instant now) {}

    /** Returns true if something other than finalizers and the grace period blocks the deletion. */
    default boolean isHeld(ObjectNode object) {
        return false;
    }

    /** Returns the finalizers that are added when the deletion starts. */
    default List<String> finalizersOfDeletion() {
        return List.of();
    }

    /** Returns true if the default propagation policy is Orphan. */
    default boolean orphansByDefault() {
        return false;
    }

    /** Returns true if a status given at creation is kept. */
    default boolean keepsStatusAtCreation() {
        return false;
    }

    /** Returns true if objects are allocated exclusive cluster IPs and node ports. */
    default boolean hasClusterAddresses() {
        return false;
    }
}
