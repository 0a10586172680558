package io.kvorum.serverconnection.balancer;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Requests {@code /ping} over a reused TLS connection. The given trust manager decides whether to verify the host name, because a server
 * may be reached at an address that is not in its certificate yet. Blocking I/O wakes fewer threads than {@code HttpClient} does. Thread-safe.
 */
public final class PingCheck implements HealthCheck {
    private static final int MAX_BODY_BYTES = 1024;

    private final int timeoutMillis;
    private final SSLSocketFactory sockets;

    /** @param trust trusts the cluster's server CA */
    public PingCheck(X509ExtendedTrustManager trust, Duration deadline) {
        this.timeoutMillis = Math.toIntExact(deadline.toMillis());
        this.sockets = context(trust).getSocketFactory();
    }

    private static SSLContext context(X509ExtendedTrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support TLS", e);
        }
    }

    @Override
    public boolean isServing(ServerAddress server) {
        try {
            var request = (HttpsURLConnection) URI.create("https://" + server.authority() + "/ping")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            request.setSSLSocketFactory(sockets);
            request.setConnectTimeout(timeoutMillis);
            request.setReadTimeout(timeoutMillis);
            request.setInstanceFollowRedirects(false);
            if (request.getResponseCode() != HttpURLConnection.HTTP_OK) {
                request.disconnect();
                return false;
            }
            // The connection is reused only after its response has been read.
            try (InputStream body = request.getInputStream()) {
                return body.readNBytes(MAX_BODY_BYTES).length < MAX_BODY_BYTES;
            }
        } catch (IOException | SecurityException | IllegalArgumentException unreachable) {
            return false;
        }
    }
}
