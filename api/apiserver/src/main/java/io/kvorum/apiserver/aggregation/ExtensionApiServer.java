package io.kvorum.apiserver.aggregation;

import io.kvorum.apiserver.proxy.ServiceRelay;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server behind an aggregated API. Thread-safe. */
interface ExtensionApiServer {
    /** A completely read response. */
    record Document(int status, String text) {}

    /** @param timeout timeout for the start of the response; null for none */
    void pass(Exchange exchange, Headers headers, @Nullable Duration timeout) throws IOException;

    Document get(String path, Headers headers, Duration timeout) throws IOException;

    /** An extension API server that runs in the pods of a Service. */
    static ExtensionApiServer behind(ServiceRelay relay) {
        return new ExtensionApiServer() {
            @Override
            public void pass(Exchange exchange, Headers headers, @Nullable Duration timeout) throws IOException {
                relay.pass(exchange, headers, timeout);
            }

            @Override
            public Document get(String path, Headers headers, Duration timeout) throws IOException {
                HttpResponse<byte[]> answer = relay.get(path, headers, timeout);
                return new Document(answer.statusCode(), new String(answer.body(), StandardCharsets.UTF_8));
            }
        };
    }

    /** An extension API server that runs in this process. */
    static ExtensionApiServer here(Endpoint endpoint) {
        return new ExtensionApiServer() {
            @Override
            public void pass(Exchange exchange, Headers headers, @Nullable Duration timeout) throws IOException {
                endpoint.handle(exchange);
            }

            @Override
            public Document get(String path, Headers headers, Duration timeout) throws IOException {
                try (var answer = LocalCall.to(endpoint, List.of())
                        .withAnswerDeadline(timeout)
                        .send("GET", path, headers, InputStream.nullInputStream())) {
                    return new Document(
                            answer.status(), new String(answer.body().readAllBytes(), StandardCharsets.UTF_8));
                }
            }
        };
    }
}
