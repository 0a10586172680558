package io.kvorum.pki;

import io.kvorum.model.SubjectName;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The trust manager of a joining node: the server's certificate must be an API server certificate signed by the cluster's CA. The host
 * name is not verified, so any address or load balancer works; only the cluster's servers have such a certificate. Thread-safe.
 */
public final class ClusterCaTrustManager extends ServerOnlyTrustManager {
    private static final String API_NAME = "kubernetes.default";

    private final X509ExtendedTrustManager authorities;

    public ClusterCaTrustManager(List<X509Certificate> serverAuthorities) {
        this.authorities = Trust.in(serverAuthorities);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkServerTrusted(chain, authType);
        Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
        // A kubelet's certificate is rejected whatever SANs it has. Its subject is always the node.
        String subject = SubjectName.of(chain[0]).commonName();
        boolean isKubelet = subject.equals(API_NAME) || subject.startsWith("system:node:");
        if (isKubelet || names == null || names.stream().noneMatch(name -> API_NAME.equals(name.get(1)))) {
            throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                    + " belongs to this cluster but is not an API server certificate");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
