package io.kvorum.e2e.network;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** Requests one address continuously from several clients until it is closed. Every second request has a body. */
final class ContinuousClients implements AutoCloseable {
    private static final int CALLERS = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong answered = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean isOpen = true;

    ContinuousClients(URI address) {
        this(address, CALLERS);
    }

    ContinuousClients(URI address, int count) {
        HttpRequest get = HttpRequest.newBuilder(address).timeout(TIMEOUT).build();
        for (int i = 0; i < count; i++) {
            callers.execute(() -> {
                while (isOpen) {
                    ask(get);
                    order(address);
                }
            });
        }
    }

    private void ask(HttpRequest request) {
        try {
            note(
                    "GET",
                    client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
        } catch (IOException e) {
            failures.add("GET at " + Instant.now() + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Uses a new connection, so that no client library retries the request. */
    private void order(URI address) {
        try {
            var connection = (HttpURLConnection) address.toURL().openConnection();
            connection.setConnectTimeout((int) TIMEOUT.toMillis());
            connection.setReadTimeout((int) TIMEOUT.toMillis());
            connection.setRequestProperty("Connection", "close");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write("an order".getBytes(StandardCharsets.US_ASCII));
            }
            note("POST", connection.getResponseCode());
            connection.disconnect();
        } catch (IOException e) {
            failures.add("POST at " + Instant.now() + ": " + e);
        }
    }

    private void note(String method, int status) {
        if (status >= 500 || status == 404) {
            failures.add(method + ": " + status);
        }
        answered.incrementAndGet();
    }

    long answered() {
        return answered.get();
    }

    Queue<String> failures() {
        return failures;
    }

    @Override
    public void close() {
        isOpen = false;
        callers.close();
        client.close();
    }
}
