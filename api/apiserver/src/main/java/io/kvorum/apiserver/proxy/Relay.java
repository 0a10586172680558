package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.http.ResponseHead;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.compression.Decompression;
import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Trust;
import io.kvorum.spdy.SpdyConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/** Forwards a request to a backend and streams the response back. Thread-safe. */
final class Relay {
    private static final long MAX_PAGE_BYTES = 256L << 20;
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int ERROR_BYTES = 2048;
    /** Matches a redirect without a scheme, a host, percent-encoding or {@code ..}, which stays below the proxy's path. */
    private static final Pattern OWN_PATH = Pattern.compile("(?!//|.*\\.\\.)[\\w./-]+(\\?.*)?");
    /** Hop-by-hop headers, and credentials that the backend must not see. */
    private static final List<String> NOT_PASSED_ON = List.of(
            "connection",
            "upgrade",
            "keep-alive",
            "proxy-authorization",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "content-length",
            "host",
            "expect",
            "http2-settings",
            "authorization");

    private final BiPredicate<String, X509Certificate> isRevokedKubelet;
    private final BackendClient kubelets;
    private final BackendClient pods;

    Relay(Supplier<SSLContext> kubeletTls, BiPredicate<String, X509Certificate> isRevokedKubelet) {
        this.isRevokedKubelet = isRevokedKubelet;
        this.kubelets = new BackendClient(kubeletTls);
        // most pods' certificates have no trusted CA; upstream's proxy does not verify them either
        SSLContext podTls = Trust.clientContext(new InsecureTrustManager(), null);
        this.pods = new BackendClient(() -> podTls);
    }

    private BackendClient client(Backend backend) {
        return backend.kind() == Backend.Kind.KUBELET ? kubelets : pods;
    }

    private static boolean isPassedOn(String header) {
        String lower = header.toLowerCase(Locale.ROOT);
        return !NOT_PASSED_ON.contains(lower) && !lower.startsWith("impersonate-");
    }

    static Headers passedOn(Headers asked) {
        Headers passed = new Headers();
        asked.forEach((name, value) -> {
            if (isPassedOn(name)) {
                passed.add(name, value);
            }
        });
        return passed;
    }

    /** Streams a container's log, and passes on the kubelet's errors. */
    void log(Exchange exchange, Backend backend) throws IOException {
        BackendResponse response = sendToKubelet(backend, "GET", new Headers(), InputStream.nullInputStream());
        try (InputStream body = response.body()) {
            if (response.status() != 200) {
                throw rejection(response.status(), text(body));
            }
            if (WebSocket.isAskedFor(exchange.requestHeaders())) {
                WebSocketLog.send(exchange, body);
                return;
            }
            exchange.responseHeaders().set("Content-Type", "text/plain").set("Cache-Control", "no-cache, private");
            copyResponse(exchange, 200, body);
        }
    }

    /** Proxies one request. Redirects and the links of HTML pages are rewritten to lead through the proxy. */
    void plain(Exchange exchange, Backend backend, ProxyUrls urls) throws IOException {
        Headers forwarded = passedOn(exchange.requestHeaders())
                .add("X-Forwarded-For", exchange.remoteAddress())
                .add("X-Forwarded-Uri", exchange.rawPath());
        BackendResponse response = backend.kind() == Backend.Kind.KUBELET
                ? sendToKubelet(backend, exchange.method(), forwarded, exchange.body())
                : sendToPod(backend, exchange, forwarded);
        try (InputStream body = response.body()) {
            copyHeaders(response, exchange);
            Headers headers = exchange.responseHeaders();
            headers.first("Location")
                    .filter(location -> !location.isEmpty())
                    .ifPresent(location -> headers.set("Location", urls.rewrite(location)));
            if (!isRewritablePage(exchange, response)) {
                copyResponse(exchange, response.status(), body);
                return;
            }
            boolean isCompressed = headers.first("Content-Encoding").isPresent();
            headers.remove("Content-Encoding");
            try (InputStream page = isCompressed ? Decompression.gzip(body, MAX_PAGE_BYTES) : body) {
                pump(page, new HtmlLinks(exchange.respond(response.status()), urls));
            }
        }
    }

    private static boolean isRewritablePage(Exchange exchange, BackendResponse response) {
        String type = response.headers()
                .first("Content-Type")
                .orElse("")
                .split(";", 2)[0]
                .strip();
        return type.equalsIgnoreCase("text/html")
                && response.headers().first("Content-Encoding").orElse("gzip").equals("gzip")
                && !exchange.method().equals("HEAD")
                && !List.of(204, 206, 304).contains(response.status());
    }

    static void copyBody(Exchange exchange, HttpRequest.Builder request) throws IOException {
        InputStream sent = exchange.body();
        long length = exchange.requestHeaders()
                .first("Content-Length")
                .map(Long::parseLong)
                .orElse(-1L);
        boolean isEmpty = length == 0 || List.of("GET", "HEAD", "OPTIONS").contains(exchange.method());
        HttpRequest.BodyPublisher stream = BodyPublishers.ofInputStream(() -> sent);
        if (isEmpty) {
            request.method(exchange.method(), BodyPublishers.noBody());
        } else {
            // Many servers reject a chunked request, so a known length is passed on.
            request.method(exchange.method(), length > 0 ? BodyPublishers.fromPublisher(stream, length) : stream);
        }
    }

    static void answer(Exchange exchange, BackendResponse response) throws IOException {
        try (InputStream body = response.body()) {
            copyHeaders(response, exchange);
            copyResponse(exchange, response.status(), body);
        }
    }

    private static void copyHeaders(BackendResponse response, Exchange exchange) {
        response.headers().forEach((name, value) -> {
            if (!name.startsWith(":") && isPassedOn(name)) {
                exchange.responseHeaders().add(name, value);
            }
        });
    }

    private static void copyResponse(Exchange exchange, int status, InputStream body) throws IOException {
        OutputStream out = exchange.respond(status);
        if (exchange.method().equals("GET") && status == 200 && body.available() == 0) {
            out.flush(); // a watch or a log may send nothing for hours, and its client waits for the headers
        }
        pump(body, out);
    }

    /** Proxies a request that upgrades the connection, such as exec, attach or port-forward. */
    void upgrade(Exchange exchange, Backend backend) throws IOException {
        if (exchange.requestHeaders().first("Upgrade").isEmpty()) {
            throw ApiException.badRequest("Upgrade request required");
        }
        try (UpgradedConnection connection = open(backend)) {
            upgrade(exchange, connection, passedOn(exchange.requestHeaders()));
        }
    }

    /** Copies bytes in both directions after the backend has accepted the upgrade. */
    static void upgrade(Exchange exchange, UpgradedConnection connection, Headers headers) throws IOException {
        connection.request(exchange, headers);
        ResponseHead head = connection.readHead();
        if (head.status() != 101) {
            passRejection(exchange, head, connection.readBody(head));
            return;
        }
        head.headers().forEach((name, value) -> exchange.responseHeaders().add(name, value));
        try (Exchange.Duplex caller = exchange.upgrade()) {
            connection.join(caller);
        }
    }

    /** Bridges a WebSocket and the kubelet's streams after both upgrades succeed. */
    @FunctionalInterface
    private interface Translation {
        void between(WebSocket caller, UpgradedConnection kubelet) throws IOException;
    }

    /** Exec and attach for clients that use {@link WebSocketTranslator#PROTOCOL}. */
    void session(Exchange exchange, Backend kubelet) throws IOException {
        translate(
                exchange, kubelet, WebSocketTranslator.PROTOCOL, WebSocketTranslator.STREAMS, (caller, connection) -> {
                    try (SpdyConnection streams = connection.speakSpdy()) {
                        new WebSocketTranslator(caller, streams).run(exchange.query());
                    }
                });
    }

    /** Port-forward for clients that use {@link WebSocketTunnel#PROTOCOL}. */
    void tunnel(Exchange exchange, Backend kubelet) throws IOException {
        translate(
                exchange,
                kubelet,
                WebSocketTunnel.PROTOCOL,
                WebSocketTunnel.STREAMS,
                (caller, connection) -> connection.join(new WebSocketTunnel(caller)));
    }

    private void translate(Exchange exchange, Backend kubelet, String protocol, String streams, Translation translation)
            throws IOException {
        WebSocket.fault(exchange.requestHeaders()).ifPresent(fault -> {
            throw ApiException.badRequest(fault);
        });
        try (UpgradedConnection connection = open(kubelet)) {
            connection.requestStreams(streams);
            ResponseHead head = connection.readHead();
            if (head.status() != 101 && protocol.equals(WebSocketTranslator.PROTOCOL)) {
                WebSocketTranslator.fail(
                        exchange,
                        "unable to upgrade connection: "
                                + new String(connection.readBody(head), StandardCharsets.UTF_8).strip());
                return;
            }
            if (head.status() != 101) {
                passRejection(exchange, head, connection.readBody(head));
                return;
            }
            try (WebSocket caller = WebSocket.accept(exchange, protocol)) {
                translation.between(caller, connection);
            }
        }
    }

    private UpgradedConnection open(Backend backend) {
        try {
            UpgradedConnection connection = UpgradedConnection.open(backend, client(backend));
            if (backend.kind() == Backend.Kind.KUBELET
                    && isRevokedKubelet.test(backend.node(), connection.peerCertificate())) {
                connection.close();
                throw new IOException("the kubelet's certificate has been revoked");
            }
            return connection;
        } catch (IOException e) {
            throw unreachable(backend, e);
        }
    }

    private static void passRejection(Exchange exchange, ResponseHead head, byte[] body) throws IOException {
        String type = head.headers().first("Content-Type").orElse("text/plain");
        if (type.startsWith("application/json")) {
            exchange.respond(head.status(), type, body);
        } else {
            throw rejection(head.status(), new String(body, StandardCharsets.UTF_8).strip());
        }
    }

    private BackendResponse sendToKubelet(Backend kubelet, String method, Headers headers, InputStream body) {
        UpgradedConnection connection = open(kubelet);
        try {
            BackendResponse response = connection.send(method, headers, body);
            // The client would follow a redirect with its own credentials.
            if (!response.headers().all("Location").stream().allMatch(OWN_PATH.asMatchPredicate())) {
                throw ApiException.internal(
                        "the kubelet of node %s redirected the request outside its own API".formatted(kubelet.node()));
            }
            return response;
        } catch (IOException e) {
            connection.close();
            throw unreachable(kubelet, e);
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private BackendResponse sendToPod(Backend backend, Exchange exchange, Headers headers) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(backend.uri());
        headers.forEach(request::header);
        copyBody(exchange, request);
        try {
            return BackendResponse.of(pods.http().send(request.build(), BodyHandlers.ofInputStream()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + backend.authority());
        } catch (IOException e) {
            throw unreachable(backend, e);
        }
    }

    private static void pump(InputStream from, OutputStream to) throws IOException {
        try (to) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
                to.write(buffer, 0, count);
                if (from.available() == 0) {
                    to.flush();
                }
            }
        }
    }

    private static String text(InputStream body) throws IOException {
        return new String(body.readNBytes(ERROR_BYTES), StandardCharsets.UTF_8).strip();
    }

    private static ApiException rejection(int status, String text) {
        return switch (status) {
            case 400 -> ApiException.badRequest(text);
            case 404 ->
                new ApiException(new io.kvorum.apimachinery.status.ApiStatus(
                        404, "NotFound", "the server could not find the requested resource: " + text, null));
            case 503 -> ApiException.unavailable(text, 0);
            default -> ApiException.internal(text.isEmpty() ? "the node returned " + status : text);
        };
    }

    private static ApiException unreachable(Backend backend, IOException cause) {
        String reason = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return backend.kind() == Backend.Kind.KUBELET
                ? ApiException.internal("cannot reach the kubelet at %s: %s".formatted(backend.authority(), reason))
                : ApiException.unavailable("error trying to reach service: " + backend.authority() + ": " + reason, 0);
    }
}
