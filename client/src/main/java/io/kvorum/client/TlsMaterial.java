package io.kvorum.client;

import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * The trust and credentials of a client: a key manager with a certificate, a bearer token, or neither. Credentials can be renewed at run
 * time, because the key manager is called for each handshake and the token is fetched for each request.
 */
public record TlsMaterial(TrustManager trust, Optional<KeyManager> identity, Optional<Supplier<String>> token) {
    public static TlsMaterial certificate(TrustManager trust, KeyManager identity) {
        return new TlsMaterial(trust, Optional.of(identity), Optional.empty());
    }

    public static TlsMaterial token(TrustManager trust, Supplier<String> token) {
        return new TlsMaterial(trust, Optional.empty(), Optional.of(token));
    }

    @Override
    public String toString() {
        return "TlsMaterial[certificate: " + identity.isPresent() + ", token: " + token.isPresent() + "]";
    }
}
