package io.kvorum.serverconnection.balancer;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Requests {@code /ping} over a reused TLS connection. The given trust manager decides whether to verify the host name, because a server
 * may be reached at an address that is not in its certificate yet.
 */
public final class PingCheck implements HealthCheck, AutoCloseable {
    private final Duration deadline;
    private final HttpClient http;

    /** @param trust trusts the cluster's server CA */
    public PingCheck(X509ExtendedTrustManager trust, Duration deadline) {
        this.deadline = deadline;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(context(trust))
                .connectTimeout(deadline)
                .executor(task -> Threads.start("server-check-http", task))
                .build();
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
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + server.authority() + "/ping"))
                    .timeout(deadline)
                    .build();
            return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException | SecurityException | IllegalArgumentException unreachable) {
            return false;
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
