package io.kvorum.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpClientBuilder;
import io.fabric8.kubernetes.client.http.StandardHttpHeaders;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.StandardWebSocketBuilder;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import io.fabric8.kubernetes.client.http.WebSocketResponse;
import io.fabric8.kubernetes.client.http.WebSocketUpgradeResponse;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.kvorum.model.task.Threads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A fabric8 HTTP client that makes in-process calls, with one virtual thread per request. Thread-safe. */
final class InProcessHttpClient
        extends StandardHttpClient<
                InProcessHttpClient,
                InProcessHttpClientFactory,
                StandardHttpClientBuilder<InProcessHttpClient, InProcessHttpClientFactory, ?>> {
    /** The {@code host} label of the metrics. */
    private static final String HOST = "in-process";

    private final LocalCall call;
    private final OpenBodies open;
    private final RestClientMetrics metrics;

    @SuppressWarnings(
            "unchecked") // the third type parameter of fabric8's builder is self-referential and cannot be named here
    InProcessHttpClient(
            StandardHttpClientBuilder<InProcessHttpClient, InProcessHttpClientFactory, ?> builder,
            AtomicBoolean closed,
            LocalCall call,
            OpenBodies open,
            RestClientMetrics metrics) {
        super((StandardHttpClientBuilder) builder, closed);
        this.call = call;
        this.open = open;
        this.metrics = metrics;
    }

    /** Sends a request without the library's interceptors, retries and threads. */
    LocalCall.Response call(String method, String path, Headers headers, byte[] body) throws IOException {
        if (isClosed()) {
            throw new IOException("the client is closed");
        }
        return send(method, path, headers, new ByteArrayInputStream(body));
    }

    private LocalCall.Response send(String method, String path, Headers headers, InputStream body) throws IOException {
        long start = System.nanoTime();
        try {
            LocalCall.Response response = call.send(method, path, headers, body);
            metrics.responded(HOST, method, path, response.status(), System.nanoTime() - start);
            return response;
        } catch (IOException e) {
            metrics.failed(HOST, method);
            throw e;
        }
    }

    OpenBodies open() {
        return open;
    }

    @Override
    public CompletableFuture<HttpResponse<AsyncBody>> consumeBytesDirect(
            StandardHttpRequest request, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        var answer = new CompletableFuture<HttpResponse<AsyncBody>>();
        Threads.start("in-process-request", () -> converse(request, consumer, answer));
        return answer;
    }

    private void converse(
            StandardHttpRequest request,
            AsyncBody.Consumer<List<ByteBuffer>> consumer,
            CompletableFuture<HttpResponse<AsyncBody>> answer) {
        InProcessBody body;
        try {
            LocalCall.Response response =
                    send(request.method(), pathAndQuery(request.uri()), headersOf(request), bodyOf(request));
            body = new InProcessBody(response.body(), consumer);
            open.add(body);
            answer.complete(new Answer(response.status(), fieldsOf(response.headers()), body, request));
        } catch (Exception e) { // top-level handler: any failure is passed to the caller
            answer.completeExceptionally(e);
            return;
        }
        if (answer.isCancelled() || isClosed()) {
            body.cancel();
        }
        try {
            body.pump();
        } finally {
            open.remove(body);
        }
    }

    @Override
    public CompletableFuture<WebSocketResponse> buildWebSocketDirect(
            StandardWebSocketBuilder builder, WebSocket.Listener listener) {
        var rejection = new WebSocketUpgradeResponse(builder.asHttpRequest(), 400);
        return CompletableFuture.completedFuture(
                new WebSocketResponse(rejection, new WebSocketHandshakeException(rejection)));
    }

    @Override
    protected void doClose() {
        open.cancelAll();
    }

    private static String pathAndQuery(URI uri) {
        String query = uri.getRawQuery();
        return query == null ? uri.getRawPath() : uri.getRawPath() + "?" + query;
    }

    private static Headers headersOf(StandardHttpRequest request) {
        Headers headers = new Headers();
        request.headers().forEach((name, values) -> values.forEach(value -> headers.add(name, value)));
        if (request.getContentType() != null && headers.first("Content-Type").isEmpty()) {
            headers.set("Content-Type", request.getContentType());
        }
        return headers;
    }

    private static InputStream bodyOf(StandardHttpRequest request) {
        StandardHttpRequest.@Nullable BodyContent body = request.body();
        if (body instanceof StandardHttpRequest.StringBodyContent text) {
            return new ByteArrayInputStream(text.getContent().getBytes(StandardCharsets.UTF_8));
        } else if (body instanceof StandardHttpRequest.ByteArrayBodyContent bytes) {
            return new ByteArrayInputStream(bytes.getContent());
        } else if (body instanceof StandardHttpRequest.InputStreamBodyContent stream) {
            return stream.getContent();
        }
        return InputStream.nullInputStream();
    }

    private static Map<String, List<String>> fieldsOf(Headers headers) {
        Map<String, List<String>> fields = new LinkedHashMap<>();
        headers.forEach((name, value) -> fields.put(name, headers.all(name)));
        return fields;
    }

    /** The status, headers and body of a response. */
    private static final class Answer extends StandardHttpHeaders implements HttpResponse<AsyncBody> {
        private final int status;
        private final AsyncBody body;
        private final HttpRequest request;

        Answer(int status, Map<String, List<String>> headers, AsyncBody body, HttpRequest request) {
            super(headers);
            this.status = status;
            this.body = body;
            this.request = request;
        }

        @Override
        public int code() {
            return status;
        }

        @Override
        public AsyncBody body() {
            return body;
        }

        @Override
        public HttpRequest request() {
            return request;
        }

        @Override
        public Optional<HttpResponse<?>> previousResponse() {
            return Optional.empty();
        }
    }
}
