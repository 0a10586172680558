package io.kvorum.kubelet.server;

import java.util.Optional;

/** Delegates authentication and authorization to the API server. Thread-safe; blocks, and throws if the API server is unreachable. */
interface AccessReviews {
    /** The user of this token; empty if it is invalid. */
    Optional<Caller> whoHas(String token);

    boolean mayUse(Caller caller, String verb, String subresource);
}
