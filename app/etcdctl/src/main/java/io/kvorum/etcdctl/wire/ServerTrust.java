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
 * Believes servers that the authorities of {@code --cacert} vouch for, as Java's own trust does. Before that compares any name it
 * reads all public authorities, which takes longer than a short command's call; so it is asked to only where a server's
 * certificate does not hold the very name that was dialled, such as for a pattern.
 */
final class ServerTrust extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager java;

    ServerTrust(X509ExtendedTrustManager java) {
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

    /** What ends in a digit may be an address, which only counts as such; names like {@code node1} are left to Java. */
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
