package io.kvorum.client;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Sends requests by path, where fabric8's methods are unsuitable: its patch first reads the object, which takes time and needs the
 * {@code get} permission, and it always requests full objects. Each method returns the response, or empty if the object does not exist.
 * Thread-safe.
 */
final class RawRequest {
    private static final Duration ANSWER = Duration.ofSeconds(60);
    private static final int MAX_ERROR_BYTES = 64 << 10;

    private RawRequest() {}

    static Optional<String> patch(KubernetesClient client, String path, String type, String json) {
        return send(client, "PATCH", path, request(client).method("PATCH", type, json));
    }

    static Optional<String> apply(KubernetesClient client, String pathAndQuery, String json) {
        return send(
                client, "PATCH", pathAndQuery, request(client).method("PATCH", "application/apply-patch+yaml", json));
    }

    static Optional<String> get(KubernetesClient client, String path) {
        return send(client, "GET", path, request(client));
    }

    /**
     * Reads the current object or list. The result is empty only with an {@link AbsenceProof}.
     *
     * @param name the object's name; empty for a list
     */
    static Optional<String> getCurrent(KubernetesClient client, String path, String name) {
        String what = "GET " + path;
        HttpResponse<String> response = send(client, what, request(client).uri(uri(client, path)), String.class);
        requireCurrent(what, response);
        if (response.isSuccessful()) {
            return Optional.of(response.body());
        }
        if (AbsenceProof.isAbout(name, response.code(), response.body())) {
            return Optional.empty();
        }
        throw rejected(what, response.code(), response.body());
    }

    private static void requireCurrent(String what, HttpResponse<?> response) {
        if (!AbsenceProof.isCurrent(response.headers("Warning"))) {
            throw rejected(what, 503, "the server has no quorum, and may have missed changes");
        }
    }

    /** Lists the metadata of objects. */
    static void listMetadata(KubernetesClient client, String path, Consumer<ObjectMetadata> items) {
        stream(client, "GET", path, request(client), items);
    }

    /** Deletes the collection at a path. The response is read in pieces and discarded. */
    static void deleteList(KubernetesClient client, String path, String options) {
        stream(client, "DELETE", path, request(client).method("DELETE", "application/json", options), _ -> {});
    }

    private static void stream(
            KubernetesClient client,
            String method,
            String path,
            HttpRequest.Builder request,
            Consumer<ObjectMetadata> items) {
        String what = method + " " + path;
        HttpResponse<InputStream> response = send(
                client,
                what,
                request.header("Accept", MetadataWatch.LIST_TYPES).uri(uri(client, path)),
                InputStream.class);
        try (InputStream body = response.body()) {
            requireCurrent(what, response);
            if (response.isSuccessful()) {
                MetadataReader.readList(body, items);
            } else {
                throw rejected(
                        what, response.code(), new String(body.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8));
            }
        } catch (IOException | JacksonException e) {
            throw new KubernetesClientException(what + " failed", e);
        }
    }

    static HttpRequest.Builder request(KubernetesClient client) {
        return client.getHttpClient().newHttpRequestBuilder();
    }

    private static Optional<String> send(
            KubernetesClient client, String method, String path, HttpRequest.Builder request) {
        String what = method + " " + path;
        HttpResponse<String> response = send(client, what, request.uri(uri(client, path)), String.class);
        if (response.code() == 404) {
            return Optional.empty();
        }
        if (!response.isSuccessful()) {
            throw rejected(what, response.code(), response.body());
        }
        return Optional.of(response.body());
    }

    static URI uri(KubernetesClient client, String path) {
        return URI.create(client.getMasterUrl().toString().replaceAll("/+$", "") + path);
    }

    private static KubernetesClientException rejected(String what, int code, String body) {
        return new KubernetesClientException(
                "%s returned status %d: %s".formatted(what, code, body), code, status(body));
    }

    private static @Nullable Status status(String body) {
        try {
            return new StatusBuilder()
                    .withMessage(Json.parse(body).path("message").asString(body))
                    .build();
        } catch (JacksonException e) {
            return null;
        }
    }

    static <T> HttpResponse<T> send(KubernetesClient client, String what, HttpRequest.Builder request, Class<T> body) {
        var sent = client.getHttpClient().sendAsync(request.build(), body);
        try {
            return sent.get(ANSWER.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            sent.cancel(true);
            Thread.currentThread().interrupt();
            throw new KubernetesClientException("interrupted during " + what, e);
        } catch (ExecutionException | TimeoutException e) {
            sent.cancel(true);
            throw new KubernetesClientException(what + " failed", e);
        }
    }
}
