package io.kvorum.kubelet.mirror;

import io.kvorum.model.UrlHost;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Client of the other nodes' registry mirrors. Thread-safe. */
final class PeerMirrors implements AutoCloseable {
    /** The maximum delay that an unreachable node adds to a pull. */
    private static final Duration LONGEST_SEARCH = Duration.ofSeconds(2);

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(20);

    private final Supplier<List<String>> addresses;
    private final int port;
    private final HttpClient http;

    /** @param identity the node's client certificate, which the other nodes require */
    PeerMirrors(Supplier<List<String>> addresses, int port, SSLContext identity) {
        this.addresses = addresses;
        this.port = port;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(identity)
                .connectTimeout(CONNECT_LIMIT)
                .executor(task -> Threads.start("image-mirror", task))
                .build();
    }

    /**
     * The response of the first node that has the content.
     *
     * @param query includes the registry's name
     * @param range the client's Range header; empty for the whole content
     */
    Optional<HttpResponse<InputStream>> get(String path, String query, String method, String range) throws IOException {
        Optional<URI> holder = holder(path + "?" + query);
        if (holder.isEmpty()) {
            return Optional.empty();
        }
        HttpRequest.Builder request = request(holder.get(), method);
        if (!range.isEmpty()) {
            request.header("Range", range);
        }
        return Optional.of(send(request.timeout(ANSWER_LIMIT).build()));
    }

    private Optional<URI> holder(String target) throws InterruptedIOException {
        List<Callable<URI>> questions = addresses.get().stream()
                .map(address -> URI.create("https://%s:%d%s".formatted(UrlHost.of(address), port, target)))
                .<Callable<URI>>map(url -> () -> {
                    HttpRequest question =
                            request(url, "HEAD").timeout(LONGEST_SEARCH).build();
                    int status = http.send(question, BodyHandlers.discarding()).statusCode();
                    if (status != 200) {
                        throw new IOException(url + " answered " + status);
                    }
                    return url;
                })
                .toList();
        if (questions.isEmpty()) {
            return Optional.empty();
        }
        try (ExecutorService askers = Executors.newThreadPerTaskExecutor(Threads.virtual("image-mirror-query"))) {
            return Optional.of(askers.invokeAny(questions, LONGEST_SEARCH.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException nobody) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static HttpRequest.Builder request(URI url, String method) {
        return HttpRequest.newBuilder(url)
                .header(MirrorEndpoint.FROM_NODE, "true")
                .method(method, HttpRequest.BodyPublishers.noBody());
    }

    private HttpResponse<InputStream> send(HttpRequest request) throws IOException {
        try {
            return http.send(request, BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while requesting an image from other nodes");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
