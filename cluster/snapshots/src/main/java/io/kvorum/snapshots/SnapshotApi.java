package io.kvorum.snapshots;

import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Blocking access to the Kubernetes API by path. Thread-safe. */
public interface SnapshotApi {
    /** @return empty if the object does not exist */
    Optional<ObjectNode> find(String path) throws IOException;

    /** @return false if the object already exists */
    boolean create(String collection, ObjectNode object) throws IOException;

    /** @return false if the object was concurrently changed or deleted */
    boolean replace(String path, ObjectNode object) throws IOException;

    /** Deletes the object. Succeeds if the object does not exist. */
    void delete(String path) throws IOException;
}
