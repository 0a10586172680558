package io.kvorum.http.client;

import io.kvorum.model.Bytes;
import io.kvorum.model.Version;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.model.task.BoundedCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * The client that commands, agents and servers use for Kvorum's own servers. It trusts only what its TLS context trusts, uses no proxy,
 * follows no redirect, and never repeats a POST or PUT request to a server. It has no thread and needs no closing; the JDK closes idle
 * connections after five seconds. Thread-safe.
 */
public final class ServerClient {
    /** Reads a response body. */
    public interface BodyReader<T> {
        /** @param lengthBytes negative if unknown */
        T read(long lengthBytes, InputStream body) throws IOException;
    }

    private final List<URI> servers;
    /** Kept, because the JDK reuses a connection only with the same instance. */
    private final SSLSocketFactory sockets;

    private final Map<String, String> credentials;

    public ServerClient(URI server, SSLContext tls) {
        this(List.of(server), tls);
    }

    /** @param servers tried in order until one responds */
    public ServerClient(List<URI> servers, SSLContext tls) {
        this(servers, tls.getSocketFactory(), Map.of());
    }

    private ServerClient(List<URI> servers, SSLSocketFactory sockets, Map<String, String> credentials) {
        this.servers = List.copyOf(servers);
        this.sockets = sockets;
        this.credentials = credentials;
    }

    /**
     * Makes the JVM create its default TLS socket factory only when it is used. Every connection gets the default factory before its own,
     * and reading all public CAs for it takes longer than a command's request. Only {@code main} calls this.
     */
    public static void deferDefaultSocketFactory() {
        HttpsURLConnection.setDefaultSSLSocketFactory(
                new ForwardingSocketFactory(() -> (SSLSocketFactory) SSLSocketFactory.getDefault()));
    }

    /** Returns a client with the same credentials for another server. */
    public ServerClient at(URI server) {
        return new ServerClient(List.of(server), sockets, credentials);
    }

    /** Returns a client that sends this Authorization header. */
    public ServerClient authorizedBy(String authorization) {
        return new ServerClient(servers, sockets, Map.of("Authorization", authorization));
    }

    public <T> T get(String path, Class<T> type) throws ServerRequestFailed {
        return send(ServerRequest.get(path)).read(type);
    }

    /** Returns a successful response. */
    public ServerResponse send(ServerRequest request) throws ServerRequestFailed {
        return exchange(request).requireSuccess();
    }

    /** Returns the first response, whatever its status. An interrupt ends the request, and stays set. */
    public ServerResponse exchange(ServerRequest request) throws ServerRequestFailed {
        ServerRequestFailed failure = null;
        for (URI server : servers) {
            URI url = server.resolve(request.path);
            try {
                return BoundedCall.start(request.limit, () -> exchange(url, request))
                        .result();
            } catch (ExecutionException e) {
                failure = noResponse(url, Objects.requireNonNullElse(e.getCause(), e));
            }
            if (Thread.currentThread().isInterrupted()) {
                break;
            }
        }
        throw failure != null
                ? failure
                : new ServerRequestFailed("cannot send the request", new IOException("no server address is known"));
    }

    private ServerResponse exchange(URI url, ServerRequest request) throws IOException {
        HttpURLConnection connection = configure(url, request);
        try {
            List<Certificate> certificates = BoundedCall.start(request.handshakeLimit, () -> connect(connection))
                    .result();
            writeBody(connection, request);
            return readResponse(url, connection, request, certificates);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(
                            "failed to connect: "
                                    + Objects.requireNonNullElse(e.getCause(), e)
                                            .getMessage(),
                            e);
        } catch (IOException e) {
            connection.disconnect();
            throw e;
        }
    }

    /**
     * Passes the body of a successful response from the first server to the reader. Runs on the caller's thread, for transfers of any
     * duration: the request's limit applies to each read, and the reader bounds the size.
     *
     * @throws IOException a {@link ServerRequestFailed}, or the reader's exception
     */
    public <T> T stream(ServerRequest request, BodyReader<T> reader) throws IOException {
        URI url = servers.getFirst().resolve(request.path);
        HttpURLConnection connection = configure(url, request);
        connection.setReadTimeout(Math.toIntExact(request.limit.toMillis()));
        try {
            writeBody(connection, request);
            if (connection.getResponseCode() / 100 != 2) {
                readResponse(url, connection, request, List.of()).requireSuccess();
            }
        } catch (IOException e) {
            connection.disconnect();
            throw e instanceof ServerRequestFailed ? e : noResponse(url, e);
        }
        try (InputStream body = connection.getInputStream()) {
            return reader.read(connection.getContentLengthLong(), body);
        }
    }

    private HttpURLConnection configure(URI url, ServerRequest request) throws IOException {
        if (url.getHost() == null
                || !(url.toURL().openConnection(Proxy.NO_PROXY) instanceof HttpURLConnection connection)) {
            throw new IOException("the address is not a URL such as https://127.0.0.1:6443");
        }
        connection.setRequestMethod(request.method);
        connection.setDoOutput(request.method.equals("POST") || request.method.equals("PUT"));
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(Math.toIntExact(request.connectLimit.toMillis()));
        connection.setRequestProperty(ReleaseWindow.HEADER, Version.CURRENT.kubernetes());
        credentials.forEach(connection::setRequestProperty);
        request.headers.forEach(connection::setRequestProperty);
        SSLSocketFactory factory = sockets;
        if (request.uploadBytes >= 0) {
            connection.setFixedLengthStreamingMode(request.uploadBytes);
        } else if (connection.getDoOutput()) {
            // The JDK would send a buffered body again on a second connection. Streaming it instead would discard the
            // message of a 401 response.
            factory = ForwardingSocketFactory.forOneConnection(sockets);
            connection.setRequestProperty("Connection", "close");
        }
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(factory);
        }
        return connection;
    }

    private static List<Certificate> connect(HttpURLConnection connection) throws IOException {
        connection.connect();
        return connection instanceof HttpsURLConnection secure ? List.of(secure.getServerCertificates()) : List.of();
    }

    private static void writeBody(HttpURLConnection connection, ServerRequest request) throws IOException {
        if (connection.getDoOutput()) {
            try (OutputStream out = connection.getOutputStream()) {
                request.body.writeTo(out);
            }
        }
    }

    private static ServerResponse readResponse(
            URI url, HttpURLConnection connection, ServerRequest request, List<Certificate> certificates)
            throws IOException {
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not HTTP");
        }
        String date = Objects.requireNonNullElse(connection.getHeaderField("Date"), "");
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            byte[] body = in == null ? new byte[0] : in.readNBytes(request.maxResponseBytes + 1);
            if (body.length > request.maxResponseBytes) {
                throw new IOException("the response is longer than %d bytes".formatted(request.maxResponseBytes));
            }
            return new ServerResponse(url, status, Bytes.wrap(body), date, certificates);
        }
    }

    private static ServerRequestFailed noResponse(URI url, Throwable cause) {
        return new ServerRequestFailed(
                "no response from " + Objects.requireNonNullElse(url.getAuthority(), url), cause);
    }
}
