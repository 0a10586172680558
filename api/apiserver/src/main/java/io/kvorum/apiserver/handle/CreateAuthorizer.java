package io.kvorum.apiserver.handle;

import io.kvorum.apiserver.authz.Authorized;

/** Authorizes {@code create} when an update or apply finds no existing object. Thread-safe. */
@FunctionalInterface
public interface CreateAuthorizer {
    /** @throws io.kvorum.apimachinery.status.ApiException 403 when the caller may only change what is there */
    void require(Authorized request);
}
