package io.kvorum.apiserver.authn;

import java.util.List;

/** What a bearer token turned out to be. */
public sealed interface TokenAnswer {
    /** @param audiences those asked for that the token is for; none for a token of this API server's that names no audience */
    record Known(Caller caller, List<String> audiences) implements TokenAnswer {
        public Known {
            audiences = List.copyOf(audiences);
        }
    }

    record Refused(String reason) implements TokenAnswer {}
}
