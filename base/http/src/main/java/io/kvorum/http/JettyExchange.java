package io.kvorum.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** One Jetty request, used by the virtual thread that handles it. */
final class JettyExchange implements Exchange {
    private static final int GZIP_BUFFER_BYTES = 8 * 1024;

    private final Request request;
    private final Response response;
    private final Callback callback;
    private final ClientRequest client;
    private final RequestBody content;
    private final HttpConfig config;
    private final Semaphore largeBuffers;
    private final String path;
    private final QueryParameters query;
    private final Headers requestHeaders = new Headers();
    private final Headers responseHeaders = new Headers();
    private @Nullable InputStream body;
    private @Nullable ResponseBody plain;
    private @Nullable OutputStream output;
    private boolean isUpgraded;

    /** The parts that all requests of a listener share. */
    record Shared(HttpConfig config, Semaphore largeBuffers) {}

    JettyExchange(Request request, Response response, Callback callback, ClientRequest client, Shared shared) {
        this.client = client;
        this.content = new RequestBody(request, client);
        this.largeBuffers = shared.largeBuffers();
        this.request = request;
        this.response = response;
        this.callback = callback;
        this.config = shared.config();
        this.path = PercentEncoding.decodePath(rawPath());
        this.query = QueryParameters.parse(rawQuery());
        request.getHeaders().forEach(field -> requestHeaders.add(field.getName(), orEmpty(field.getValue())));
    }

    @Override
    public String method() {
        return request.getMethod();
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public String rawPath() {
        return orEmpty(request.getHttpURI().getPath());
    }

    @Override
    public String rawQuery() {
        return orEmpty(request.getHttpURI().getQuery());
    }

    @Override
    public QueryParameters query() {
        return query;
    }

    @Override
    public Headers requestHeaders() {
        return requestHeaders;
    }

    @Override
    public List<X509Certificate> peerCertificates() {
        Object tls = request.getAttribute(EndPoint.SslSessionData.ATTRIBUTE);
        X509Certificate[] chain = tls instanceof EndPoint.SslSessionData data ? data.peerCertificates() : null;
        return chain == null ? List.of() : List.of(chain);
    }

    @Override
    public String remoteAddress() {
        SocketAddress remote = request.getConnectionMetaData().getRemoteSocketAddress();
        return remote instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : String.valueOf(remote);
    }

    @Override
    public Optional<ClientRequest> clientRequest() {
        return Optional.of(client);
    }

    @Override
    public InputStream body() throws IOException {
        if (request.getLength() > config.bodyLimitBytes()) {
            discardModerateBody();
            throw new BodyTooLarge(config.bodyLimitBytes());
        }
        if (body == null) {
            body = new LimitedBody(content, config.bodyLimitBytes());
        }
        return body;
    }

    @Override
    public InputStream largeBody(long limitBytes) {
        body = new LimitedBody(content, limitBytes);
        return body;
    }

    @Override
    public Headers responseHeaders() {
        return responseHeaders;
    }

    @Override
    public OutputStream respond(int status) throws IOException {
        if (isCommitted()) {
            throw new IllegalStateException("the response to " + this + " has already been started");
        }
        boolean compresses = status == HttpStatus.OK_200 && isWorthCompressing();
        if (compresses) {
            responseHeaders.remove("Content-Length");
            responseHeaders.set("Content-Encoding", "gzip");
            responseHeaders.add("Vary", "Accept-Encoding");
        }
        sendHeaders(status);
        plain = new ResponseBody(response, completion(), largeBuffers, client);
        if (status == HttpStatus.OK_200 && !compresses && isStreamedGet()) {
            client.beginStream();
        }
        output = compresses ? new GZIPOutputStream(plain, GZIP_BUFFER_BYTES, true) : plain;
        return output;
    }

    @Override
    public boolean isCommitted() {
        return output != null || isUpgraded;
    }

    @Override
    public Duplex upgrade() throws IOException {
        if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_1_1) {
            throw new UnsupportedOperationException("only an HTTP/1.1 connection can be upgraded");
        }
        RawConnection raw = new RawConnection(
                request.getConnectionMetaData().getConnection().getEndPoint(),
                request.getComponents().getExecutor(),
                client);
        request.setAttribute(HttpStream.UPGRADE_CONNECTION_ATTRIBUTE, raw);
        sendHeaders(HttpStatus.SWITCHING_PROTOCOLS_101);
        isUpgraded = true;
        callback.succeeded();
        raw.awaitOpen();
        return raw.duplex();
    }

    /** Returns false if the client has too many open requests. */
    boolean admit() {
        return client.admit(request, content.maxBufferedBytes());
    }

    /** Responds with 429 and no body, which a client cannot delay by flow control. */
    void reject() throws IOException {
        responseHeaders.set("Retry-After", "1");
        respond(HttpStatus.TOO_MANY_REQUESTS_429).close();
    }

    /** Called after the endpoint has returned, with or without a response. */
    void finish() throws IOException {
        if (isUpgraded) {
            return;
        }
        if (output == null) {
            fail(HttpStatus.INTERNAL_SERVER_ERROR_500, new IOException("the endpoint sent no response"));
        } else {
            output.close();
        }
    }

    /** Frees the resources that the response still holds. Must be the last call on this exchange. */
    void release() {
        if (plain != null) {
            plain.release();
        }
    }

    /** Sends an error, or aborts the response if it has already started. */
    void fail(int status, Throwable cause) {
        if (isUpgraded) {
            return;
        }
        if (plain == null) {
            Response.writeError(request, response, callback, status, cause.getMessage());
        } else {
            plain.abort(cause);
        }
    }

    private boolean isStreamedGet() {
        return method().equals("GET")
                && request.getLength() <= 0
                && !request.getHeaders().contains("Transfer-Encoding")
                && responseHeaders.first("Content-Length").isEmpty();
    }

    private Callback completion() {
        boolean hasUnreadBody = body == null
                && !method().equals("GET")
                && request.getLength() != 0
                && !request.getHeaders().contains("Expect");
        return hasUnreadBody ? Callback.from(() -> UnreadBody.discard(request, callback), callback::failed) : callback;
    }

    private void sendHeaders(int status) {
        response.setStatus(status);
        responseHeaders.forEach((name, value) -> response.getHeaders().add(name, value));
    }

    private boolean isWorthCompressing() {
        Optional<String> length = responseHeaders.first("Content-Length");
        return length.isPresent()
                && Long.parseLong(length.get()) > config.compressAboveBytes()
                && !method().equals("HEAD")
                && responseHeaders.first("Content-Encoding").isEmpty()
                && requestHeaders.all("Accept-Encoding").stream()
                        .anyMatch(value -> value.toLowerCase(Locale.ROOT).contains("gzip"));
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    @Override
    public String toString() {
        return method() + " " + rawPath();
    }

    /**
     * Discards a request body of moderate size. Otherwise, a client that sends its whole body before it reads would see a connection
     * reset instead of the 413.
     */
    private void discardModerateBody() throws IOException {
        if (request.getLength() <= 2 * config.bodyLimitBytes()
                && !request.getHeaders().contains("Expect")) {
            content.transferTo(OutputStream.nullOutputStream());
        }
    }
}
