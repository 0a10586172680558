package io.kvorum.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** An exchange that passes every call to another one. A filter overrides the methods that it changes. Not thread-safe. */
public class ForwardingExchange implements Exchange {
    private final Exchange inner;

    protected ForwardingExchange(Exchange inner) {
        this.inner = inner;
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
    public List<X509Certificate> peerCertificates() {
        return inner.peerCertificates();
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
    public InputStream largeBody(long limitBytes) throws IOException {
        return inner.largeBody(limitBytes);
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
    public OutputStream respond(int status) throws IOException {
        return inner.respond(status);
    }

    @Override
    public Duplex upgrade() throws IOException {
        return inner.upgrade();
    }
}
