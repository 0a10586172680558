package io.kvorum.http;

import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;

/** An open TCP connection to a listener, whichever protocol it carries. Thread-safe. */
public final class ClientConnection {
    private final EndPoint socket;
    private final Set<String> tags = ConcurrentHashMap.newKeySet();
    private volatile List<X509Certificate> peerCertificates = List.of();

    ClientConnection(EndPoint socket) {
        this.socket = socket;
    }

    /** Returns the client's verified certificate chain, leaf first; empty if there is none or the handshake is incomplete. */
    public List<X509Certificate> peerCertificates() {
        return peerCertificates;
    }

    /** Adds a tag for {@link HttpsServer#closeConnections}. Tags stay until the connection closes, so take them from a bounded set. */
    public void tag(String tag) {
        tags.add(tag);
    }

    public Set<String> tags() {
        return Set.copyOf(tags);
    }

    /** Closes the socket without waiting for the client. */
    public void abort() {
        socket.close(new ClosedChannelException());
    }

    void handshakeSucceeded() {
        if (socket.getConnection() instanceof SslConnection tls) {
            X509Certificate[] chain = tls.getSslEndPoint().getSslSessionData().peerCertificates();
            peerCertificates = chain == null ? List.of() : List.of(chain);
        }
    }
}
