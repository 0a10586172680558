package io.kvorum.pki;

import java.security.cert.X509Certificate;

/**
 * Accepts any server certificate. Used to download the cluster's CA, which is then verified against the token's hash; for options such
 * as etcdctl's {@code --insecure-skip-tls-verify}; and for pods, whose certificates no known CA signs. Thread-safe.
 */
public final class InsecureTrustManager extends ServerOnlyTrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
