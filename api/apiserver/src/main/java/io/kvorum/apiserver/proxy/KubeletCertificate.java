package io.kvorum.apiserver.proxy;

import io.kvorum.model.SubjectName;
import io.kvorum.pki.ServerOnlyTrustManager;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies that a server is the kubelet of the Node whose name is the socket's peer host. The subject decides, because an agent chooses
 * the addresses in its Node and in its certificate. A failure ends the handshake before the client certificate is sent. Thread-safe.
 */
public final class KubeletCertificate extends ServerOnlyTrustManager {
    private static final String API_SERVER = "kubernetes.default";

    private final X509TrustManager authorities;

    public KubeletCertificate(X509TrustManager authorities) {
        this.authorities = authorities;
    }

    /**
     * Checks the identity in a trusted certificate. The CA also signs for components such as {@code kube-apiserver}, which is a valid
     * node name; the alternative names distinguish those certificates from a kubelet's.
     */
    public static void requireNode(X509Certificate certificate, String node) throws CertificateException {
        String subject = SubjectName.of(certificate).commonName();
        boolean isKubelet = subject.equals("system:node:" + node)
                || (subject.equals(node) && hasName(certificate, node) && !hasName(certificate, API_SERVER));
        if (!isKubelet) {
            throw new CertificateException(
                    "the certificate of %s does not belong to the kubelet of node %s; check the Node's addresses"
                            .formatted(subject, node));
        }
    }

    private static boolean hasName(X509Certificate certificate, String name) throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names != null && names.stream().anyMatch(each -> name.equals(each.get(1)));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        authorities.checkServerTrusted(chain, type);
        requireNode(chain[0], ((SSLSocket) socket).getHandshakeSession().getPeerHost());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("only the server certificate of a socket can be verified by node name");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
