package io.kvorum.e2e.install;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves a release directory on loopback, and breaks the connections that download the binary. Thread-safe. */
final class UnreliableServer implements AutoCloseable {
    private final Path releases;
    private final HttpServer server;
    private final List<Integer> offsets = new CopyOnWriteArrayList<>();
    private volatile int bytesPerResponse = Integer.MAX_VALUE;
    private volatile int failingOffset = Integer.MAX_VALUE;
    private volatile boolean supportsRanges = true;

    UnreliableServer(Path releases) throws IOException {
        this.releases = releases;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the offsets of the responses that had bytes of the binary. */
    List<Integer> offsets() {
        return List.copyOf(offsets);
    }

    void breakAfter(int bytes) {
        bytesPerResponse = bytes;
    }

    /** Rejects the requests that start at or after the offset. */
    void failFrom(int offset) {
        failingOffset = offset;
    }

    void recover(boolean withRanges) {
        bytesPerResponse = Integer.MAX_VALUE;
        failingOffset = Integer.MAX_VALUE;
        supportsRanges = withRanges;
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = releases.resolve(exchange.getRequestURI().getPath().substring(1));
            String range = exchange.getRequestHeaders().getFirst("Range");
            int offset = range == null || !supportsRanges ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
            if (!Files.exists(file) || offset >= failingOffset) {
                exchange.sendResponseHeaders(404, -1);
            } else if (offset >= Files.size(file)) {
                exchange.getResponseHeaders().set("Content-Range", "bytes */" + Files.size(file));
                exchange.sendResponseHeaders(416, -1);
            } else {
                send(exchange, Files.readAllBytes(file), offset, file.endsWith("k3s"));
            }
        }
    }

    private void send(HttpExchange exchange, byte[] content, int offset, boolean isBinary) throws IOException {
        int length = content.length - offset;
        if (isBinary) {
            offsets.add(offset);
        }
        if (offset > 0) {
            exchange.getResponseHeaders()
                    .set("Content-Range", "bytes %d-%d/%d".formatted(offset, content.length - 1, content.length));
        }
        exchange.sendResponseHeaders(offset > 0 ? 206 : 200, length);
        exchange.getResponseBody().write(content, offset, isBinary ? Math.min(length, bytesPerResponse) : length);
        exchange.getResponseBody().flush();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
