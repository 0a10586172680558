package io.kvorum.apiserver.requestmetrics;

import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.http.Exchange;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts the results of authentication and authorization, and the remaining validity of client certificates. Thread-safe. */
public final class AccessMetrics {
    private static final Buckets VALIDITY_SECONDS = Buckets.of(
            0, 1800, 3600, 7200, 21600, 43200, 86400, 172800, 345600, 604800, 2592000, 7776000, 15552000, 31104000);

    private final InstantSource clock;
    private final Histogram validity = new Histogram(VALIDITY_SECONDS);
    private final LongAdder authenticated = new LongAdder();
    private final LongAdder withoutCredentials = new LongAdder();
    private final LongAdder withInvalidCredentials = new LongAdder();
    private final LongAdder allowed = new LongAdder();
    private final LongAdder forbidden = new LongAdder();

    public AccessMetrics(MetricFamilies families, InstantSource clock) {
        this.clock = clock;
        families.histogram(
                "apiserver_client_certificate_expiration_seconds",
                "Remaining validity of the client certificate of each request.",
                List.of(),
                series -> series.call(validity));
        families.gauge(
                "authentication_attempts",
                "Authentications since the server started: success, failure (no credentials) or error (invalid credentials).",
                List.of("result"),
                series -> {
                    series.call(authenticated.doubleValue(), "success");
                    series.call(withoutCredentials.doubleValue(), "failure");
                    series.call(withInvalidCredentials.doubleValue(), "error");
                });
        families.counter(
                "authorization_attempts_total",
                "Authorization decisions: allowed, or no-opinion if no rule allows the request.",
                List.of("result"),
                series -> {
                    series.call(allowed.doubleValue(), "allowed");
                    series.call(forbidden.doubleValue(), "no-opinion");
                });
    }

    public void authentication(Exchange exchange, boolean isAuthenticated) {
        List<X509Certificate> chain = exchange.peerCertificates();
        if (!chain.isEmpty()) {
            validity.observe((chain.getFirst().getNotAfter().toInstant().toEpochMilli() - clock.millis()) / 1e3);
        }
        if (isAuthenticated) {
            authenticated.increment();
        } else if (chain.isEmpty()
                && exchange.requestHeaders().first("Authorization").isEmpty()) {
            withoutCredentials.increment();
        } else {
            withInvalidCredentials.increment();
        }
    }

    public void authorization(boolean isAllowed) {
        (isAllowed ? allowed : forbidden).increment();
    }
}
