package io.kvorum.apiserver.handle;

import io.kvorum.apiserver.authz.Authorized;
import tools.jackson.databind.node.ObjectNode;

/** Issues service account tokens for the {@code token} subresource. Thread-safe. */
@FunctionalInterface
public interface TokenIssuer {
    /**
     * @param serviceAccount the stored ServiceAccount
     * @param tokenRequest the request body, which the issuer may modify
     * @return the TokenRequest with its status
     */
    ObjectNode issue(Authorized request, ObjectNode serviceAccount, ObjectNode tokenRequest);
}
