package io.kvorum.apiserver.authn;

import java.util.List;

/** Result of authenticating a bearer token. */
public sealed interface TokenResult {
    /** @param audiences the requested audiences that the token is valid for; empty for a token of this API server without an audience */
    record Known(Caller caller, List<String> audiences) implements TokenResult {
        public Known {
            audiences = List.copyOf(audiences);
        }
    }

    record Rejected(String reason) implements TokenResult {}
}
