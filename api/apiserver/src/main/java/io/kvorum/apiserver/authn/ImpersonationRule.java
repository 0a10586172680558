package io.kvorum.apiserver.authn;

import io.kvorum.apiserver.http.RequestInfo;

/** Asks the next stage whether a caller may act as somebody else. */
public interface ImpersonationRule {
    /**
     * Something that the other is or has.
     *
     * @param resource users, groups, serviceaccounts, nodes, uids, userextras
     * @param subresource the key of an extra; else empty
     * @param name empty for any
     */
    record Part(String group, String resource, String subresource, String namespace, String name) {}

    /** @throws io.kvorum.apimachinery.status.ApiException 403 when it may not {@code impersonate} that */
    void require(Caller caller, Part part);

    boolean allows(Caller caller, String verb, Part part);

    /** Whether the caller may make this request, had it the given verb. */
    boolean allows(Caller caller, String verb, RequestInfo request);
}
