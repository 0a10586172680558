package io.kvorum.apiserver.authz;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authn.ImpersonationRule;
import io.kvorum.apiserver.authn.ImpersonationRule.Part;
import io.kvorum.apiserver.authz.Access.ToPath;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.http.RequestInfo;

/** Authorizes impersonation through the regular authorizer. Thread-safe. */
public final class ImpersonationAuthorizer implements ImpersonationRule {
    private final Authorizer authorizer;

    public ImpersonationAuthorizer(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void require(Caller caller, Part part) {
        authorizer.require(caller, access("impersonate", part));
    }

    @Override
    public boolean allows(Caller caller, String verb, Part part) {
        return authorizer.decide(caller, access(verb, part)).isAllowed();
    }

    private static ToResource access(String verb, Part part) {
        return new ToResource(verb, part.group(), part.resource(), part.subresource(), part.namespace(), part.name());
    }

    @Override
    public boolean allows(Caller caller, String verb, RequestInfo request) {
        GroupVersionResource resource = request.resource();
        Access access = resource == null
                ? new ToPath(verb, request.path())
                : new ToResource(
                        verb,
                        resource.group(),
                        resource.resource(),
                        request.subresource(),
                        request.namespace(),
                        request.name());
        return authorizer.decide(caller, access).isAllowed();
    }
}
