package io.kvorum.apiserver.handle;

import io.kvorum.apiserver.authz.Authorized;

/** Authorizes {@code create} when an update or apply finds no existing object. Thread-safe. */
@FunctionalInterface
public interface CreateAuthorizer {
    /** @throws io.kvorum.apimachinery.status.ApiException 403 if the caller may update objects but not create them */
    void require(Authorized request);
}
