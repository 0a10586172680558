package io.kvorum.apiserver.authn;

import java.util.List;
import java.util.Optional;

/** Authenticates one type of bearer token. Thread-safe. */
public interface TokenAuthenticator extends AutoCloseable {
    /**
     * @param audiences the token must match one of these, if its type has audiences
     * @return empty for a token of another type
     */
    Optional<TokenResult> check(String token, List<String> audiences);

    /** Releases resources, such as the connection to the issuer. */
    @Override
    default void close() {}
}
