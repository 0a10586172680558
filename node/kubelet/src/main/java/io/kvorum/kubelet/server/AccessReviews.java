package io.kvorum.kubelet.server;

import java.util.Optional;

/** Asks the cluster about callers. Any thread; blocks, and throws when the API cannot be asked. */
interface AccessReviews {
    /** Whose token this is; empty for one that is not good. */
    Optional<Caller> whoHas(String token);

    boolean mayUse(Caller caller, String verb, String subresource);
}
