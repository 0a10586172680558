package io.kvorum.manifests;

import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Blocking access to the Kubernetes API by path. */
interface ManifestApi {
    /** The field manager. It is the same on all servers, so that one can remove fields that another applied. */
    String MANAGER = "k3s-manifests";

    /** @return empty if the object does not exist */
    Optional<ObjectNode> find(String path) throws IOException;

    /** Replaces the object, unless it was concurrently changed or deleted. */
    void replace(String path, ObjectNode object) throws IOException;

    /**
     * Server-side apply that forces conflicts.
     *
     * @return the resulting object
     */
    ObjectNode apply(String path, ObjectNode object) throws IOException;

    /** Deletes the object. Succeeds if the object does not exist. */
    void delete(String path) throws IOException;
}
