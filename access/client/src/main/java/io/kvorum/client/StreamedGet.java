package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** GET requests whose responses are not read into memory whole. Any status but 200 is an IOException. */
public final class StreamedGet {

    private StreamedGet() {}

    /** @throws IOException also if the response is longer than {@code maxBytes} */
    public static String text(KubernetesClient client, String path, int maxBytes) throws IOException {
        try (InputStream body = open(client, path, "*/*")) {
            byte[] bytes = body.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IOException("GET %s: the response is longer than %d bytes".formatted(path, maxBytes));
            }
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (KubernetesClientException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** @throws KubernetesClientException if there is no response */
    static InputStream open(KubernetesClient client, String path, String accept) throws IOException {
        HttpRequest.Builder request = RawRequest.request(client)
                .uri(RawRequest.uri(client, path))
                .header("Accept", accept)
                .forStreaming();
        HttpResponse<InputStream> response = RawRequest.send(client, "GET " + path, request, InputStream.class);
        if (response.code() != 200) {
            response.body().close();
            throw new IOException("GET %s was answered %d".formatted(path, response.code()));
        }
        return response.body();
    }
}
