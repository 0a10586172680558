package io.kvorum.client;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.kvorum.model.task.Backoff;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Sends requests to the API server in this process, at a fraction of the cost of fabric8's request path. They pass the same
 * authentication, authorization and admission, and are retried as fabric8 does. Thread-safe.
 */
final class LocalRequest {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));

    private final InProcessHttpClient http;
    private final String program;

    private LocalRequest(InProcessHttpClient http, String program) {
        this.http = http;
        this.program = program;
    }

    /** Returns the in-process request sender of a client; null for a client that uses the network. */
    static @Nullable LocalRequest of(KubernetesClient client) {
        return client.getHttpClient() instanceof InProcessHttpClient http
                ? new LocalRequest(http, client.getConfiguration().getUserAgent())
                : null;
    }

    /** Returns the response before its body has been read. */
    LocalCall.Response open(String method, String path, String accept) throws IOException {
        return open(method, path, accept, new byte[0]);
    }

    LocalCall.Response open(String method, String path, String accept, byte[] body) throws IOException {
        return http.call(method, path, new Headers().add("User-Agent", program).add("Accept", accept), body);
    }

    /**
     * Returns the body of a successful response.
     *
     * @throws KubernetesClientException for any other
     */
    byte[] send(String method, String path, String contentType, byte[] body) {
        Headers headers = new Headers().add("User-Agent", program).add("Content-Type", contentType);
        for (int failures = 1; ; failures++) {
            try (LocalCall.Response response = http.call(method, path, headers, body)) {
                byte[] content = response.body().readAllBytes();
                int code = response.status();
                if (code / 100 == 2) {
                    return content;
                }
                if ((code != 429 && code < 500) || failures > Clients.RETRIES) {
                    throw rejected(method + " " + path, code, content);
                }
                Thread.sleep(delay(failures, response.headers()));
            } catch (IOException e) {
                throw new KubernetesClientException(method + " " + path + " failed", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new KubernetesClientException("interrupted during " + method + " " + path, e);
            }
        }
    }

    private static Duration delay(int failures, Headers response) {
        return response.first("Retry-After")
                .filter(seconds -> seconds.matches("[1-9]\\d?"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .orElse(BACKOFF.after(failures));
    }

    static KubernetesClientException rejected(String request, int code, byte[] content) {
        Status status;
        try {
            status = Json.read(content, 0, Status.class);
        } catch (JacksonException e) {
            status = new Status();
            status.setMessage(new String(content, StandardCharsets.UTF_8));
        }
        return new KubernetesClientException(
                request + " failed with " + code + ": " + status.getMessage(), code, status);
    }
}
