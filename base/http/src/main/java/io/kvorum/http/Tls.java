package io.kvorum.http;

import io.kvorum.model.TlsRules;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * The TLS identity and trust of a listener. Both managers are called for each handshake, so reloaded certificates take effect
 * immediately.
 */
public record Tls(
        X509ExtendedKeyManager keys, X509TrustManager trust, ClientCertificates clientCertificates, TlsRules rules) {
    /** The policy for client certificates. A certificate that the trust manager rejects always fails the handshake. */
    public enum ClientCertificates {
        NONE,
        WANTED,
        NEEDED
    }

    public Tls(X509ExtendedKeyManager keys, X509TrustManager trust, ClientCertificates clientCertificates) {
        this(keys, trust, clientCertificates, TlsRules.STANDARD);
    }
}
