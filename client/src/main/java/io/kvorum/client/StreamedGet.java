package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.kvorum.http.LocalCall;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/** GET requests whose responses are not read into memory whole. Any status but 200 is an IOException. */
public final class StreamedGet {

    private StreamedGet() {}

    /** @throws IOException also if the response is longer than {@code maxBytes} */
    public static String text(KubernetesClient client, String path, int maxBytes) throws IOException {
        try (InputStream body = open(client, path, "*/*", true).body()) {
            byte[] bytes = body.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IOException("GET %s: the response is longer than %d bytes".formatted(path, maxBytes));
            }
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (KubernetesClientException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Opens a response.
     *
     * @param acceptsStale whether a server without a quorum may respond
     * @throws KubernetesClientException if there is no response
     */
    static Response open(KubernetesClient client, String path, String accept, boolean acceptsStale) throws IOException {
        LocalRequest local = LocalRequest.of(client);
        if (local != null) {
            LocalCall.Response response = local.open("GET", path, accept);
            return checked(
                    path, response.status(), new Response(response.body(), response.headers()::all), acceptsStale);
        }
        HttpRequest.Builder request = RawRequest.request(client)
                .uri(RawRequest.uri(client, path))
                .header("Accept", accept)
                .forStreaming();
        HttpResponse<InputStream> response =
                ConnectionGate.pass(client, () -> RawRequest.send(client, "GET " + path, request, InputStream.class));
        return checked(path, response.code(), new Response(response.body(), response::headers), acceptsStale);
    }

    private static Response checked(String path, int code, Response response, boolean acceptsStale) throws IOException {
        if (code != 200) {
            response.body().close();
            throw new Rejected(path, code);
        }
        if (!acceptsStale && !AbsenceProof.isCurrent(response.headers().apply("Warning"))) {
            response.body().close();
            throw new Stale(path);
        }
        return response;
    }

    /** @param headers returns the values of a header */
    record Response(InputStream body, Function<String, List<String>> headers) {}

    /** A response of a server that may have missed changes. */
    static final class Stale extends IOException {
        private static final long serialVersionUID = 1L;

        Stale(String path) {
            super("GET %s returned a stale response".formatted(path));
        }
    }

    /** A response with another status than 200. */
    static final class Rejected extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;

        Rejected(String path, int code) {
            super("GET %s returned status %d".formatted(path, code));
            this.code = code;
        }

        int code() {
            return code;
        }
    }
}
