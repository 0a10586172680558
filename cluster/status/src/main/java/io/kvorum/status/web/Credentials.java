package io.kvorum.status.web;

import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;

/** The parts of a request from which the API server derives a user: client certificate, token and impersonation headers. Immutable. */
final class Credentials {
    private final List<X509Certificate> certificates;
    private final Headers headers = new Headers();

    Credentials(Exchange exchange) {
        this(exchange.peerCertificates(), exchange.requestHeaders());
    }

    private Credentials(List<X509Certificate> certificates, Headers requestHeaders) {
        this.certificates = List.copyOf(certificates);
        requestHeaders.forEach((name, value) -> {
            String lowerCase = name.toLowerCase(Locale.ROOT);
            if (lowerCase.equals("authorization") || lowerCase.startsWith("impersonate-")) {
                headers.add(name, value);
            }
        });
    }

    List<X509Certificate> certificates() {
        return certificates;
    }

    Headers headers() {
        return Headers.copyOf(headers);
    }

    boolean impersonates() {
        return headers.first("Impersonate-User").isPresent();
    }

    Credentials withoutImpersonation() {
        var own = new Headers();
        headers.first("Authorization").ifPresent(value -> own.set("Authorization", value));
        return new Credentials(certificates, own);
    }

    boolean isEmpty() {
        return certificates.isEmpty() && headers.first("Authorization").isEmpty();
    }
}
