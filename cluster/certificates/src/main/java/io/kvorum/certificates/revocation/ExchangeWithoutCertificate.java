package io.kvorum.certificates.revocation;

import io.kvorum.http.ClientRequest;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.http.QueryParameters;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** A request whose client certificate is ignored. Not thread-safe. */
record ExchangeWithoutCertificate(Exchange inner) implements Exchange {
    @Override
    public List<X509Certificate> peerCertificates() {
        return List.of();
    }

    @Override
    public String method() {
        return inner.method();
    }

    @Override
    public String path() {
        return inner.path();
    }

    @Override
    public String rawPath() {
        return inner.rawPath();
    }

    @Override
    public String rawQuery() {
        return inner.rawQuery();
    }

    @Override
    public QueryParameters query() {
        return inner.query();
    }

    @Override
    public Headers requestHeaders() {
        return inner.requestHeaders();
    }

    @Override
    public String remoteAddress() {
        return inner.remoteAddress();
    }

    @Override
    public Optional<ClientRequest> clientRequest() {
        return inner.clientRequest();
    }

    @Override
    public InputStream body() throws IOException {
        return inner.body();
    }

    @Override
    public Headers responseHeaders() {
        return inner.responseHeaders();
    }

    @Override
    public boolean isCommitted() {
        return inner.isCommitted();
    }

    @Override
    public Duplex upgrade() throws IOException {
        return inner.upgrade();
    }

    @Override
    public OutputStream respond(int status) throws IOException {
        return inner.respond(status);
    }
}
