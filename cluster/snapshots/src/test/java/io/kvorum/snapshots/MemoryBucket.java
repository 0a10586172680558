package io.kvorum.snapshots;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An S3 server on the loopback address, with one bucket in memory. Thread-safe. */
final class MemoryBucket implements AutoCloseable {
    final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
    volatile boolean isRejecting;
    volatile boolean isTruncating;

    private final Map<String, Map<String, List<String>>> metadata = new ConcurrentHashMap<>();
    private final HttpServer server;

    MemoryBucket() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                handle(exchange);
            }
        });
        server.start();
    }

    S3Options options() {
        return S3Options.of(Map.of(
                "endpoint",
                "http://127.0.0.1:" + server.getAddress().getPort(),
                "bucket",
                "backups",
                "access-key",
                "test",
                "secret-key",
                "test"));
    }

    private void handle(HttpExchange exchange) throws IOException {
        String key = exchange.getRequestURI().getPath().replaceFirst("^/backups/?", "");
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (isRejecting) {
            exchange.sendResponseHeaders(403, -1);
        } else if (key.isEmpty()) {
            send(exchange, listing().getBytes(StandardCharsets.UTF_8));
        } else if (exchange.getRequestMethod().equals("PUT")) {
            Map<String, List<String>> headers = new TreeMap<>(exchange.getRequestHeaders());
            headers.keySet().removeIf(name -> !name.startsWith("X-amz-meta-"));
            metadata.put(key, headers);
            objects.put(key, isTruncating ? new byte[1] : body);
            exchange.sendResponseHeaders(200, -1);
        } else if (exchange.getRequestMethod().equals("DELETE")) {
            objects.remove(key);
            exchange.sendResponseHeaders(204, -1);
        } else {
            exchange.getResponseHeaders().putAll(metadata.getOrDefault(key, Map.of()));
            send(exchange, objects.get(key));
        }
    }

    private static void send(HttpExchange exchange, byte @Nullable [] body) throws IOException {
        if (body == null || exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(body == null ? 404 : 200, -1);
        } else {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String listing() {
        return objects.keySet().stream()
                .map("<Contents><Key>%s</Key></Contents>"::formatted)
                .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
