package io.kvorum.manifests;

import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** The cluster's API, by paths. Calls block. */
interface ManifestApi {
    /** Who applies; the same on all servers, so that one of them can take back what another has said. */
    String MANAGER = "k3s-manifests";

    /** @return empty when there is none of that path */
    Optional<ObjectNode> find(String path) throws IOException;

    /** Of an object that has changed or gone meanwhile, nothing is written. */
    void replace(String path, ObjectNode object) throws IOException;

    /**
     * Server-side apply: what the object says is so from now on, whoever said otherwise.
     *
     * @return the object as it is now
     */
    ObjectNode apply(String path, ObjectNode object) throws IOException;

    /** What is not there is no error. */
    void delete(String path) throws IOException;
}
