package io.kvorum.apiserver.authn;

import java.util.List;
import java.util.Optional;

/** Authenticates one type of bearer token. Thread-safe. */
public interface TokenAuthenticator extends AutoCloseable {
    /**
     * @param audiences for one of which the token must be, if its sort is for any in particular
     * @return empty for a token of another sort
     */
    Optional<TokenResult> check(String token, List<String> audiences);

    /** Releases resources, such as the connection to the issuer. */
    @Override
    default void close() {}
}
