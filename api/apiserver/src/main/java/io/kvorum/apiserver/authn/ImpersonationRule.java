package io.kvorum.apiserver.authn;

import io.kvorum.apiserver.http.RequestInfo;

/** Checks with the authorizer whether a caller may impersonate an identity. */
public interface ImpersonationRule {
    /**
     * One attribute of the impersonated identity.
     *
     * @param resource users, groups, serviceaccounts, nodes, uids or userextras
     * @param subresource the key of an extra; otherwise empty
     * @param name empty for any
     */
    record Part(String group, String resource, String subresource, String namespace, String name) {}

    /** @throws io.kvorum.apimachinery.status.ApiException 403 if the caller lacks the {@code impersonate} permission for the part */
    void require(Caller caller, Part part);

    boolean allows(Caller caller, String verb, Part part);

    /** Returns true if the caller may make this request with the given verb. */
    boolean allows(Caller caller, String verb, RequestInfo request);
}
