package io.kvorum.apiserver.proxy;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** The HTTP client for one type of backend, recreated when its certificates change. Thread-safe. */
final class BackendClient {
    private static final Duration CONNECT_DEADLINE = Duration.ofSeconds(10);

    private record Made(SSLContext tls, HttpClient http) {}

    private final Supplier<SSLContext> tls;
    private final List<SNIServerName> askedFor;
    private final Duration connectDeadline;
    private volatile @Nullable Made made;

    /** @param tls called for each request; must return the same object until certificates change */
    BackendClient(Supplier<SSLContext> tls) {
        this(tls, List.of(), CONNECT_DEADLINE);
    }

    /** @param askedFor the TLS server name; empty to derive it from the address */
    BackendClient(Supplier<SSLContext> tls, List<SNIServerName> askedFor, Duration connectDeadline) {
        this.tls = tls;
        this.askedFor = List.copyOf(askedFor);
        this.connectDeadline = connectDeadline;
    }

    SSLContext tls() {
        return tls.get();
    }

    Duration connectDeadline() {
        return connectDeadline;
    }

    void askFor(SSLParameters parameters) {
        if (!askedFor.isEmpty()) {
            parameters.setServerNames(askedFor);
        }
    }

    /** Returns the current HTTP client. A replaced client shuts down after its last connection closes. */
    HttpClient http() {
        SSLContext context = tls.get();
        Made known = made;
        if (known == null || !known.tls().equals(context)) {
            known = new Made(context, client(context));
            made = known;
        }
        return known.http();
    }

    private HttpClient client(SSLContext context) {
        SSLParameters parameters = context.getDefaultSSLParameters();
        askFor(parameters);
        return HttpClient.newBuilder()
                .sslContext(context)
                .sslParameters(parameters)
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectDeadline)
                .followRedirects(HttpClient.Redirect.NEVER)
                .build();
    }
}
