package io.kvorum.kinds;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The kind-specific steps of creating, updating and deleting an object. Stateless. */
public interface Strategy {
    /** Fills what the server decides at creation; metadata is complete, a client's status is gone already. */
    default void prepareCreate(ObjectNode object) {}

    /** Puts back what clients may not change; status and metadata have been put back already. */
    default void prepareUpdate(ObjectNode next, ObjectNode old) {}

    /** Drops fields after the generation has been set, so that sending them counts as a change. */
    default void finishUpdate(ObjectNode next, ObjectNode old) {}

    /** Puts back what a write of the status alone may not change. */
    default void prepareStatus(ObjectNode next, ObjectNode old) {}

    /** Sets the timestamps that the server maintains in a status, on a write to a status or approval subresource. */
    default void stampStatus(ObjectNode next, ObjectNode old, Instant now) {}

    /** How long the object is given to end; 0 for at once. */
    default long graceSeconds(ObjectNode object, @Nullable Long asked) {
        return 0;
    }

    /** Changes an object that begins to wait for its end. */
    default void markDeleted(ObjectNode object, Instant now) {}

    /** Whether something beside finalizers and grace holds an object that is being deleted. */
    default boolean isHeld(ObjectNode object) {
        return false;
    }

    /** What must be done before the object may go: finalizers that its deletion begins with. */
    default List<String> finalizersOfDeletion() {
        return List.of();
    }

    /** Whether dependents stay when nobody says otherwise. */
    default boolean orphansByDefault() {
        return false;
    }

    /** Whether a status given at creation is kept. */
    default boolean keepsStatusAtCreation() {
        return false;
    }

    /** Whether its objects have addresses and node ports of the cluster, each for itself alone. */
    default boolean hasClusterAddresses() {
        return false;
    }
}
