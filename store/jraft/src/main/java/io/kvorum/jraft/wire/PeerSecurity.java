package io.kvorum.jraft.wire;

import io.kvorum.model.TlsRules;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/** The authentication method between members. */
public sealed interface PeerSecurity {
    /**
     * Mutual TLS. The managers are queried at each handshake, so certificates can change at run time. Hostnames and addresses are not
     * verified: a member is identified by its ID.
     */
    record MutualTls(X509ExtendedKeyManager keys, X509TrustManager trust, PeerIdentity identity, TlsRules rules)
            implements PeerSecurity {
        public MutualTls(X509ExtendedKeyManager keys, X509TrustManager trust, PeerIdentity identity) {
            this(keys, trust, identity, TlsRules.STANDARD);
        }
    }

    /** No authentication: for tests and single-member clusters, and only on a loopback address. */
    record PlainOnLoopback() implements PeerSecurity {}
}
