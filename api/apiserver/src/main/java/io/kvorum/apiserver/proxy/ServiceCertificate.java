package io.kvorum.apiserver.proxy;

import io.kvorum.pki.ServerOnlyTrustManager;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/** Verifies a server certificate against a Service's DNS name instead of the URL's host, which is a pod IP. Thread-safe. */
final class ServiceCertificate extends ServerOnlyTrustManager {
    private static final int DNS_NAME = 2;

    private final X509TrustManager authorities;
    private final String serverName;

    /** @param serverName the Service's DNS name, such as {@code metrics-server.kube-system.svc} */
    ServiceCertificate(X509TrustManager authorities, String serverName) {
        this.authorities = authorities;
        this.serverName = serverName;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        authorities.checkServerTrusted(chain, type);
        Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
        boolean isNamed = names != null
                && names.stream()
                        .filter(name -> name.get(0).equals(DNS_NAME))
                        .anyMatch(name -> covers(name.get(1).toString()));
        if (!isNamed) {
            throw new CertificateException("the certificate is not valid for " + serverName);
        }
    }

    /** Returns true if this name from the certificate matches the Service's DNS name. A wildcard matches the first label. */
    private boolean covers(String name) {
        return name.equalsIgnoreCase(serverName)
                || (name.startsWith("*.")
                        && name.substring(1).equalsIgnoreCase(serverName.substring(serverName.indexOf('.'))));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
