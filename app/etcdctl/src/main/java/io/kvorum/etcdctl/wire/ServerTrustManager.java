package io.kvorum.etcdctl.wire;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies servers against the CAs of {@code --cacert}. The JDK's host name check loads all public CAs, which takes longer than a short
 * command, so it is used only if the certificate does not contain the exact name dialed, such as with a wildcard.
 */
final class ServerTrustManager extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager java;

    ServerTrustManager(X509ExtendedTrustManager java) {
        this.java = java;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        if (socket instanceof SSLSocket secured && isFor(secured.getHandshakeSession(), chain[0])) {
            java.checkServerTrusted(chain, authType);
        } else {
            java.checkServerTrusted(chain, authType, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (isFor(engine.getHandshakeSession(), chain[0])) {
            java.checkServerTrusted(chain, authType);
        } else {
            java.checkServerTrusted(chain, authType, engine);
        }
    }

    private static boolean isFor(@Nullable SSLSession session, X509Certificate server) throws CertificateException {
        return session != null && holds(server, session.getPeerHost());
    }

    /**
     * Returns true if the certificate contains the exact host name or address. A host that ends in a digit may be an IP address, so it
     * is compared only with IP SANs; the JDK checks names such as {@code node1}.
     */
    static boolean holds(X509Certificate server, @Nullable String host) throws CertificateException {
        Collection<List<?>> names = server.getSubjectAlternativeNames();
        if (names == null || host == null || host.isEmpty()) {
            return false;
        }
        int type = Character.isDigit(host.charAt(host.length() - 1)) ? IP_ADDRESS : DNS_NAME;
        return names.stream()
                .anyMatch(name ->
                        name.getFirst().equals(type) && name.get(1).toString().equalsIgnoreCase(host));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        java.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        java.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        java.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        java.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return java.getAcceptedIssuers();
    }
}
