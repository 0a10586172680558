package io.kvorum.http;

import io.kvorum.model.share.ClientKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * One request and its response. Used only by the thread that handles the request; implemented by the HTTPS server and by in-process
 * calls.
 */
public interface Exchange {
    /** Returns the HTTP method in upper case, such as {@code GET}. */
    String method();

    /** Returns the decoded path without the query, such as {@code /api/v1/pods}. */
    String path();

    /** Returns the undecoded path, for proxying. */
    String rawPath();

    /** Returns the undecoded query without the question mark; empty if there is none. */
    String rawQuery();

    /** Returns the decoded query parameters in request order. */
    QueryParameters query();

    /** Returns the request headers, whose names are case-insensitive. */
    Headers requestHeaders();

    /** Returns the client's verified TLS certificate chain, leaf first; empty if there is none. */
    List<X509Certificate> peerCertificates();

    /** The client address for logs and auditing, such as {@code 10.0.0.1:43210}; {@code in-process} for Kvorum's own components. */
    String remoteAddress();

    /** Returns the connection that carries the request; empty for an in-process call. */
    default Optional<ClientConnection> connection() {
        return clientRequest().map(ClientRequest::connection);
    }

    /** Returns the request's part of its client's share; empty for an in-process call. */
    default Optional<ClientRequest> clientRequest() {
        return Optional.empty();
    }

    /** Returns the client whose share this request uses if it runs as the given user. */
    default ClientKey clientKey(String user) {
        return connection().map(open -> open.clientKey(user)).orElseGet(() -> ClientKey.ofUser(user));
    }

    /** Returns the request body; reading past the listener's limit throws {@link BodyTooLarge}. */
    InputStream body() throws IOException;

    /** Returns the request body with a higher limit, for an authorized upload that is not kept in memory. Call it once. */
    default InputStream largeBody(long limitBytes) throws IOException {
        return body();
    }

    /** Returns the response headers, which can be modified until {@link #respond} is called. */
    Headers responseHeaders();

    /**
     * Sends the status and headers and returns the stream for the body. Call it once. {@code flush()} sends what was written; {@code
     * close()} completes the response.
     */
    OutputStream respond(int status) throws IOException;

    /** Returns true if the response has been started. */
    boolean isCommitted();

    /**
     * Sends 101 with the response headers set so far and returns the raw connection (HTTP/1.1 only).
     *
     * @throws UnsupportedOperationException for HTTP/2 and in-process calls
     */
    Duplex upgrade() throws IOException;

    /** The byte streams of an upgraded connection; half-close by closing {@link #output()}. */
    interface Duplex extends AutoCloseable {
        InputStream input();

        OutputStream output();

        @Override
        void close();
    }

    /** Sends a complete response with a small body. */
    default void respond(int status, String contentType, byte[] body) throws IOException {
        responseHeaders().set("Content-Type", contentType);
        responseHeaders().set("Content-Length", Integer.toString(body.length));
        try (OutputStream out = respond(status)) {
            if (!method().equals("HEAD")) {
                out.write(body);
            }
        }
    }
}
