package io.kvorum.apiserver.handle;

import io.kvorum.apiserver.authz.Authorized;
import tools.jackson.databind.node.ObjectNode;

/** A resource that is computed and not stored, such as SubjectAccessReview. Thread-safe. */
@FunctionalInterface
public interface VirtualResource {
    /**
     * @param question the request body, which may be modified
     * @return the response body
     */
    ObjectNode create(Authorized request, ObjectNode question);
}
