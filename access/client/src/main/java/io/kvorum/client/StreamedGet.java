package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** GET requests whose responses are not read into memory whole. Any status but 200 is an IOException. */
public final class StreamedGet {
    private static final Duration ANSWER = Duration.ofSeconds(60);

    private StreamedGet() {}

    /** @throws IOException also if the response is longer than {@code maxBytes} */
    public static String text(KubernetesClient client, String path, int maxBytes)
            throws IOException, InterruptedException {
        try (InputStream body = open(client, path, "*/*")) {
            byte[] bytes = body.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IOException("GET %s: the response is longer than %d bytes".formatted(path, maxBytes));
            }
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("GET " + path + " failed", e);
        }
    }

    static InputStream open(KubernetesClient client, String path, String accept)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        URI uri = URI.create(client.getMasterUrl().toString().replaceAll("/+$", "") + path);
        HttpRequest request = client.getHttpClient()
                .newHttpRequestBuilder()
                .uri(uri)
                .header("Accept", accept)
                .forStreaming()
                .build();
        CompletableFuture<HttpResponse<InputStream>> sent =
                client.getHttpClient().sendAsync(request, InputStream.class);
        HttpResponse<InputStream> response;
        try {
            response = sent.get(ANSWER.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | TimeoutException e) {
            sent.cancel(true);
            throw e;
        }
        if (response.code() != 200) {
            response.body().close();
            throw new IOException("GET %s was answered %d".formatted(path, response.code()));
        }
        return response.body();
    }
}
