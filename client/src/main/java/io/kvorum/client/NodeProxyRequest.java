package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.http.LocalCall;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.task.BoundedCall;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Sends a request to a kubelet through the API server in this process. The kubelet is not trusted, so the response has a size limit
 * and a deadline, and neither redirects nor Retry-After are followed. Stateless.
 */
public final class NodeProxyRequest {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int MAX_BYTES = 16 << 10;

    private NodeProxyRequest() {}

    /** @throws KubernetesClientException unless the response is complete and has the status 200 */
    public static String send(KubernetesClient client, String method, String path) {
        return send(client, method, path, MAX_BYTES);
    }

    public static String send(KubernetesClient client, String method, String path, int maxBytes) {
        return send(client, method, path, new byte[0], maxBytes);
    }

    /** Sends the message as {@link ServerJson}. */
    public static void put(KubernetesClient client, String path, Object message) {
        send(client, "PUT", path, ServerJson.write(message), MAX_BYTES);
    }

    private static String send(KubernetesClient client, String method, String path, byte[] body, int maxBytes) {
        LocalRequest local = Objects.requireNonNull(LocalRequest.of(client), "the client must be in-process");
        try {
            return BoundedCall.start(
                            DEADLINE, () -> read(local.open(method, path, "*/*", body), method + " " + path, maxBytes))
                    .result();
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case KubernetesClientException rejected -> rejected;
                case TimeoutException late ->
                    new KubernetesClientException("%s %s timed out".formatted(method, path), late);
                case InterruptedException stopped ->
                    new KubernetesClientException("interrupted during %s %s".formatted(method, path), stopped);
                case null, default ->
                    new KubernetesClientException("%s %s failed: %s".formatted(method, path, e.getMessage()), e);
            };
        }
    }

    private static String read(LocalCall.Response response, String request, int maxBytes) throws IOException {
        try (response) {
            byte[] body = response.body().readNBytes(maxBytes + 1);
            if (body.length > maxBytes) {
                throw new IOException("the response is longer than %d bytes".formatted(maxBytes));
            }
            if (response.status() != 200) {
                throw LocalRequest.rejected(request, response.status(), body);
            }
            return new String(body, StandardCharsets.UTF_8);
        }
    }
}
